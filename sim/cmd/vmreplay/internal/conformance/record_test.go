package conformance

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
)

// An entry of a transcript is a request with its response, a watch event, or a value that the test
// case added.
type entry struct {
	Call string // "PUT /api/v1/namespaces/x/pods/y"
	Code int
	Body any // decoded JSON
}

// A recorder collects the transcript of a caseRun.
type recorder struct {
	mu  sync.Mutex
	all []entry
	off bool
	// onlyCodes drops everything from a response but its code and reason.
	onlyCodes bool
}

func (r *recorder) add(e entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.off {
		return
	}
	if m, ok := e.Body.(map[string]any); ok && r.onlyCodes {
		e.Body = m["reason"]
	}
	r.all = append(r.all, e)
}

func (r *recorder) reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = nil
}

// pause stops the recording, for example while informers send their own requests.
func (r *recorder) pause() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off = true
}

func (r *recorder) resume() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off = false
}

func (r *recorder) codesOnly(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.onlyCodes = on
}

func (r *recorder) entries() []entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all
}

// recording is a transport that records the transcript. It does not read the bodies of watches:
// each case chooses which events to record.
type recording struct {
	next http.RoundTripper
	to   *recorder
}

// RoundTrip implements http.RoundTripper.
func (r recording) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := r.onceCached(req)
	if err != nil || isDiscovery(req.URL.Path) {
		return res, err
	}
	e := entry{Call: req.Method + " " + req.URL.Path, Code: res.StatusCode}
	if req.URL.RawQuery != "" {
		e.Call += "?" + req.URL.RawQuery
	}
	if streams(req) && res.StatusCode == http.StatusOK {
		r.to.add(e)
		return res, nil
	}
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return nil, err
	}
	if err := res.Body.Close(); err != nil {
		return nil, err
	}
	res.Body = io.NopCloser(bytes.NewReader(body))
	e.Body = decoded(res.Header.Get("Content-Type"), body)
	r.to.add(e)
	return res, nil
}

// onceCached sends a request, and repeats a read for as long as the server's watch cache is not ready. A real server
// starts the cache of a custom kind at the first request for the kind, and answers some reads with 429 until the
// cache has caught up. Whether a case sees that depends on the load of the machine.
func (r recording) onceCached(req *http.Request) (*http.Response, error) {
	for {
		res, err := r.next.RoundTrip(req)
		if err != nil || req.Method != http.MethodGet || res.StatusCode != http.StatusTooManyRequests {
			return res, err
		}
		body, err := io.ReadAll(res.Body)
		if err := errors.Join(err, res.Body.Close()); err != nil {
			return nil, err
		}
		if !bytes.Contains(body, []byte("storage is (re)initializing")) {
			res.Body = io.NopCloser(bytes.NewReader(body))
			return res, nil
		}
		select {
		case <-req.Context().Done():
			return nil, req.Context().Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func streams(req *http.Request) bool {
	watch := req.URL.Query().Get("watch")
	return watch == "true" || watch == "1"
}

// isDiscovery reports whether a path is a discovery endpoint. Clients request these at
// unpredictable times.
func isDiscovery(path string) bool {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	switch segments[0] {
	case "api":
		return len(segments) <= 2
	case "apis":
		return len(segments) <= 3
	}
	return true
}

// anyKind decodes every protobuf response, including metadata-only ones.
var anyKind = sync.OnceValue(func() serializer.CodecFactory {
	s := typedScheme()
	if err := metav1.AddMetaToScheme(s); err != nil {
		panic(err)
	}
	return serializer.NewCodecFactory(s)
})

// decoded returns a body as decoded JSON, whatever its content type.
func decoded(contentType string, body []byte) any {
	if strings.HasPrefix(contentType, runtime.ContentTypeProtobuf) {
		o, _, err := anyKind().UniversalDeserializer().Decode(body, nil, nil)
		if err != nil {
			return "undecodable protobuf: " + err.Error()
		}
		if body, err = json.Marshal(o); err != nil {
			return err.Error()
		}
	}
	var v any
	if err := json.Unmarshal(body, &v); err != nil {
		return string(body)
	}
	return v
}
