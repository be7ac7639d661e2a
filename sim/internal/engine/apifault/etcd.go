package apifault

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// touchAttempts covers other writers that change the object while Touch looks for its key.
const touchAttempts = 5

// Touch is the write of the fault concurrentWrite on a real server. It gives an object a new resourceVersion, changes
// nothing else, and returns that version. get asks kube-apiserver for the object in JSON.
//
// The write goes to etcd, because kube-apiserver drops a write without a change, and because a test or a predicate could
// notice an added annotation.
func Touch(ctx context.Context, etcdURL string, get func() (*http.Response, error)) (int64, error) {
	for range touchAttempts {
		version, err := resourceVersion(get)
		if err != nil {
			return 0, fmt.Errorf("reading the object: %w", err)
		}
		key, err := keyChangedAt(ctx, etcdURL, version)
		if err != nil {
			return 0, err
		}
		if key != nil {
			return storeAgain(ctx, etcdURL, key)
		}
	}
	return 0, errors.New("expected a key in etcd with the object's resourceVersion, found none")
}

func resourceVersion(get func() (*http.Response, error)) (string, error) {
	response, err := get()
	if err != nil {
		return "", err
	}
	var object struct {
		Metadata struct{ ResourceVersion string }
	}
	err = decodeResponse(response, &object)
	return object.Metadata.ResourceVersion, err
}

// keyChangedAt returns the key of the object with a resourceVersion, or nil if the object has changed since. Keys do not
// follow from paths, but a resourceVersion is the revision in which etcd has last changed the key.
func keyChangedAt(ctx context.Context, etcdURL, version string) ([]byte, error) {
	unbounded := []byte{0}
	query := map[string]any{
		"key":              unbounded,
		"range_end":        unbounded,
		"keys_only":        true,
		"min_mod_revision": version,
		"max_mod_revision": version,
	}
	var found struct{ Kvs []struct{ Key []byte } }
	if err := callEtcd(ctx, etcdURL+"/v3/kv/range", query, &found); err != nil {
		return nil, err
	}
	if len(found.Kvs) != 1 {
		return nil, nil
	}
	return found.Kvs[0].Key, nil
}

// storeAgain writes a key with its current value and lease, and returns the new revision.
func storeAgain(ctx context.Context, etcdURL string, key []byte) (int64, error) {
	var stored struct {
		Header struct {
			Revision int64 `json:",string"`
		}
	}
	put := map[string]any{"key": key, "ignore_value": true, "ignore_lease": true}
	err := callEtcd(ctx, etcdURL+"/v3/kv/put", put, &stored)
	return stored.Header.Revision, err
}

// callEtcd uses etcd's JSON gateway, because the standard library has no gRPC client.
func callEtcd(ctx context.Context, url string, arguments map[string]any, result any) error {
	body, _ := json.Marshal(arguments) // plain values always encode
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	transport := &http.Transport{DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	if err := decodeResponse(response, result); err != nil {
		return fmt.Errorf("POST %s: %w", url, err)
	}
	return nil
}

func decodeResponse(response *http.Response, result any) error {
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("expected 200 OK, found %s", response.Status)
	}
	return json.NewDecoder(response.Body).Decode(result)
}
