package inject

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A transport sends the requests of one origin to one kube-apiserver.
type transport struct {
	*Injector
	next   http.RoundTripper
	etcd   string
	origin wire.Origin
}

// Transport returns a RoundTripper that imposes the faults, and forwards requests to next. etcd is the URL of the server's etcd.
func (in *Injector) Transport(next http.RoundTripper, etcd string, origin wire.Origin) http.RoundTripper {
	return &transport{in, next, etcd, origin}
}

type forwardedKey struct{}

// IsForwarded reports whether a request has passed through an Injector already.
func IsForwarded(r *http.Request) bool { return r.Context().Value(forwardedKey{}) != nil }

func (t *transport) RoundTrip(original *http.Request) (*http.Response, error) {
	r := original.WithContext(context.WithValue(original.Context(), forwardedKey{}, true))
	to, query := targetOf(r.URL.Path), r.URL.Query()
	kind := t.settings.Kinds[to.resource]
	if kind == "" || kind == "Lease" {
		return t.next.RoundTrip(r)
	}
	body, err := buffer(&r.Body)
	if err != nil {
		return nil, err
	}
	o := &operation{origin: t.origin, verb: to.verb(r.Method, query), detail: to.subresource, object: ref{t.etcd, kind, to.namespace, to.name}}
	if o.verb == "create" && to.name == "" {
		o.object.name = metadataOf(body).name
	} else if o.verb == "list" || o.verb == "watch" {
		o.object.name = selectedName(query)
	}
	t.raise(o)
	response, err := t.impose(o, r)
	if err != nil {
		t.finish(o, err.Error())
		return nil, err
	}
	t.finish(o, response.Status)
	if response.Request = original; o.verb == "watch" && response.StatusCode == http.StatusOK {
		response.Body = t.watch(r.Context(), kind, response)
	}
	return response, nil
}

// impose carries out a request with its fault.
func (t *transport) impose(o *operation, r *http.Request) (*http.Response, error) {
	f, applied := o.fault, wire.RealEvent{Applied: o.point}
	if err := sleep(r.Context(), f.Delay); err != nil {
		return nil, err
	}
	switch {
	case !o.isWrite():
		return t.next.RoundTrip(r)
	case f.Status != 0:
		t.tell(o, applied)
		return refusal(f.Status, o.object), nil
	case f.ConcurrentWrite:
		if err := t.touch(r, o.detail); err != nil {
			applied = wire.RealEvent{Obstacle: "the concurrent write at " + o.point + " has failed: " + err.Error()}
		}
		t.tell(o, applied)
	case f.Lost || f.LateReply > 0:
		t.tell(o, applied) // now, because the test may fail on the watch event before the response is here
	}
	response, err := t.write(o, r)
	switch {
	case err != nil:
		return nil, err
	case f.Lost:
		return nil, &net.OpError{Op: "read", Net: "tcp", Err: os.NewSyscallError("read", syscall.ECONNRESET)}
	}
	return response, sleep(r.Context(), f.LateReply)
}

// write forwards a write, and notes whether it has created or removed its object. The response need not be closed.
func (t *transport) write(o *operation, r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	if err != nil || response.StatusCode == http.StatusSwitchingProtocols {
		return response, err
	}
	body, err := buffer(&response.Body)
	if err != nil || response.StatusCode >= http.StatusMultipleChoices || o.detail != "" || r.URL.Query().Has("dryRun") {
		return response, err
	}
	switch m := metadataOf(body); {
	case response.StatusCode == http.StatusCreated:
		o.object.name = m.name
		t.added(o, m.uid)
	case (o.verb == "delete" || m.isBeingDeleted) && !m.isHeld && o.object.kind != "Namespace": // whose finalizers are in its spec
		t.deleted(o.object, m.uid)
	}
	return response, nil
}

// buffer reads and closes a body, and replaces it with a copy.
func buffer(body *io.ReadCloser) ([]byte, error) {
	if *body == nil || *body == http.NoBody {
		return nil, nil
	}
	defer (*body).Close()
	content, err := io.ReadAll(*body)
	*body = io.NopCloser(bytes.NewReader(content))
	return content, err
}

func sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return nil
	}
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// refusal returns the response with which the simulation rejects a request.
func refusal(status int, object ref) *http.Response {
	text, header := http.StatusText(status), http.Header{"Content-Type": {"application/json"}}
	reason := strings.ReplaceAll(text, " ", "")
	details := map[string]any{"kind": object.kind, "name": object.name}
	switch status {
	case http.StatusGone:
		reason = "Expired"
	case http.StatusUnprocessableEntity:
		reason = "Invalid"
	case http.StatusInternalServerError:
		reason = "InternalError"
	case http.StatusGatewayTimeout:
		reason = "Timeout"
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		header["Retry-After"], details["retryAfterSeconds"] = []string{"1"}, 1
	}
	body, _ := json.Marshal(map[string]any{ // plain values always encode
		"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": "injected: " + text, "reason": reason, "code": status, "details": details,
	})
	return &http.Response{
		StatusCode: status, Status: strconv.Itoa(status) + " " + text, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: header, Body: io.NopCloser(bytes.NewReader(body)), ContentLength: int64(len(body)),
	}
}
