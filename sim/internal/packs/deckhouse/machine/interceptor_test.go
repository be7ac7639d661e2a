package machine

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"
)

// interceptor is a transport between the controller and the API server. It records requests, holds
// back watch events, rejects requests, and runs test code in the middle of a handler.
type interceptor struct {
	next http.RoundTripper

	mu       sync.Mutex
	requests []string                 // every request in short form, such as "PUT kvvm"
	bodies   []string                 // the body of each recorded request
	hooks    map[string]func()        // by request, such as "PUT kvvm": a function to run once before it is sent
	refused  map[string]int           // by request: how many more times to reject it
	held     map[string]chan struct{} // resources whose watch events are withheld, by short name; closed on release
}

func newInterceptor(next http.RoundTripper) *interceptor {
	return &interceptor{next: next, hooks: map[string]func(){}, refused: map[string]int{}, held: map[string]chan struct{}{}}
}

var shortNames = map[string]string{
	"/apis/kubevirt.io/v1/virtualmachines":                             "kvvm",
	"/apis/kubevirt.io/v1/virtualmachineinstances":                     "kvvmi",
	"/apis/virtualization.deckhouse.io/v1alpha2/virtualmachines":       "vm",
	"/apis/virtualization.deckhouse.io/v1alpha2/virtualmachineclasses": "class",
	"/api/v1/pods": "pod",
}

// short abbreviates a request path to a name such as "kvvm" or "vm/status".
func short(path string) string {
	path = strings.Replace(path, "/namespaces/default", "", 1)
	for prefix, name := range shortNames {
		rest, ok := strings.CutPrefix(path, prefix)
		if !ok {
			continue
		}
		parts := strings.Split(strings.Trim(rest, "/"), "/")
		if len(parts) > 1 {
			return name + "/" + parts[1]
		}
		return name
	}
	return path
}

func (l *interceptor) RoundTrip(req *http.Request) (*http.Response, error) {
	resource := short(req.URL.Path)
	name := req.Method + " " + resource
	watching := req.URL.Query().Get("watch") != ""
	if watching {
		name = "WATCH " + resource
	}
	body := ""
	if req.Body != nil {
		raw, err := io.ReadAll(req.Body)
		if err != nil {
			return nil, err
		}
		body = string(raw)
		req.Body = io.NopCloser(strings.NewReader(body))
	}
	l.mu.Lock()
	hook, refuse := l.hooks[name], l.refused[name] > 0
	record := name
	if refuse {
		record += " refused"
	}
	l.requests, l.bodies = append(l.requests, record), append(l.bodies, body)
	delete(l.hooks, name)
	if refuse {
		l.refused[name]--
	}
	l.mu.Unlock()
	if hook != nil {
		hook()
	}
	if refuse {
		return refusal(req), nil
	}
	resp, err := l.next.RoundTrip(req)
	if err == nil && watching {
		resp.Body = &heldBody{resp.Body, l, resource, req.Context()}
	}
	// Delay the response, because a write's response usually arrives later than its watch event.
	time.Sleep(time.Millisecond)
	return resp, err
}

// refusal returns the response of an API server that cannot reach its storage.
func refusal(req *http.Request) *http.Response {
	const body = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"InternalError","message":"no","code":500}`
	return &http.Response{
		StatusCode: http.StatusInternalServerError, Request: req, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header:        http.Header{"Content-Type": {"application/json"}},
		Body:          io.NopCloser(strings.NewReader(body)),
		ContentLength: int64(len(body)),
	}
}

// writes returns the write requests since the last call, and clears the record.
func (l *interceptor) writes() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var writes []string
	for _, r := range l.requests {
		if !strings.HasPrefix(r, "GET ") && !strings.HasPrefix(r, "WATCH ") {
			writes = append(writes, r)
		}
	}
	l.requests, l.bodies = nil, nil
	return writes
}

// sent returns all recorded requests with their bodies.
func (l *interceptor) sent() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var all []string
	for i, r := range l.requests {
		all = append(all, fmt.Sprintf("%s %s", r, l.bodies[i]))
	}
	return all
}

// body returns the body of the last request of that name.
func (l *interceptor) body(request string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, r := range slices.Backward(l.requests) {
		if r == request {
			return l.bodies[i]
		}
	}
	return ""
}

// before runs act once, before the next request of that name.
func (l *interceptor) before(request string, act func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hooks[request] = act
}

// refuse answers the next n requests of that name with an error.
func (l *interceptor) refuse(request string, n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused[request] = n
}

// hold withholds the resource's watch events from the controller until release is called.
func (l *interceptor) hold(resource string) (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	gate := make(chan struct{})
	l.held[resource] = gate
	return func() {
		l.mu.Lock()
		delete(l.held, resource)
		l.mu.Unlock()
		close(gate)
		synctest.Wait()
	}
}

type heldBody struct {
	io.ReadCloser
	transport *interceptor
	resource  string
	ctx       context.Context
}

func (b *heldBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.transport.mu.Lock()
	gate := b.transport.held[b.resource]
	b.transport.mu.Unlock()
	if gate != nil {
		select {
		case <-gate:
		case <-b.ctx.Done():
		}
	}
	return n, err
}
