package inject

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
)

// touchAttempts covers other writers that change the object while touch looks for its key.
const touchAttempts = 5

// touch gives the object of a request a new resourceVersion, and changes nothing else. kube-apiserver drops a write without
// a change, and a test or a predicate could notice an annotation, so the write goes to etcd.
func (t *transport) touch(r *http.Request, subresource string) error {
	get := r.Clone(r.Context())
	get.Method, get.Body, get.GetBody, get.ContentLength, get.URL.RawQuery = http.MethodGet, nil, nil, 0, ""
	get.Header.Set("Accept", "application/json")
	if subresource != "" {
		get.URL.Path = path.Dir(get.URL.Path)
	}
	for range touchAttempts {
		var object struct {
			Metadata struct{ ResourceVersion string }
		}
		if err := call(t.next, get, &object); err != nil {
			return err
		}
		// Keys do not follow from paths, but a resourceVersion is the revision in which etcd has last changed the key.
		var found struct{ Kvs []struct{ Key []byte } }
		all, version := []byte{0}, object.Metadata.ResourceVersion
		query := map[string]any{"key": all, "range_end": all, "keys_only": true, "min_mod_revision": version, "max_mod_revision": version}
		if err := t.callEtcd(r.Context(), "range", query, &found); err != nil {
			return err
		}
		if len(found.Kvs) == 1 {
			return t.callEtcd(r.Context(), "put", map[string]any{"key": found.Kvs[0].Key, "ignore_value": true, "ignore_lease": true}, &struct{}{})
		}
	}
	return errors.New("expected a key in etcd with the object's resourceVersion, found none")
}

// callEtcd uses etcd's JSON gateway.
func (t *transport) callEtcd(ctx context.Context, method string, arguments map[string]any, result any) error {
	body, _ := json.Marshal(arguments) // plain values always encode
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.etcd+"/v3/kv/"+method, bytes.NewReader(body))
	if err != nil {
		return err
	}
	return call(&http.Transport{DisableKeepAlives: true}, r, result)
}

func call(by http.RoundTripper, r *http.Request, result any) error {
	response, err := by.RoundTrip(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: expected 200 OK, found %s", r.Method, r.URL.Path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(result)
}
