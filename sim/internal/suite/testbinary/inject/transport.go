package inject

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path"
	"strconv"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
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
	to := targetOf(r.URL.Path)
	t.learnCredentials(r, to)
	query := r.URL.Query()
	kind := t.settings.Kinds[to.resource]
	if !naming.HasOperations(kind) {
		return t.next.RoundTrip(r)
	}
	body, err := buffer(&r.Body)
	if err != nil {
		return nil, err
	}
	verb := to.verb(r.Method, query)
	object := naming.ClusterObject{Cluster: t.etcd, Kind: kind, Namespace: to.namespace, Name: to.name}
	if verb == "create" && to.name == "" {
		object.Name = metadataOf(body).name
	} else if verb == "list" || verb == "watch" {
		object.Name = selectedName(query)
	}
	o := t.raise(naming.APIMessage{Actor: t.origin.Actor, Verb: verb, Detail: to.subresource, Object: object, Origin: t.origin})
	response, err := t.impose(o, r)
	if err != nil {
		t.finish(o, err.Error())
		return nil, err
	}
	t.finish(o, response.Status)
	response.Request = original
	if verb == "watch" && response.StatusCode == http.StatusOK {
		response.Body = t.watch(r.Context(), kind, response)
	}
	return response, nil
}

// impose carries out a request with its fault.
func (t *transport) impose(o *operation, r *http.Request) (*http.Response, error) {
	f := o.fault
	applied := wire.RealEvent{Applied: o.point}
	if err := sleep(r.Context(), f.Delay); err != nil {
		return nil, err
	}
	switch {
	case !apifault.IsWrite(o.Verb):
		return t.next.RoundTrip(r)
	case f.Status != 0:
		t.tell(o, applied)
		return refusal(f.Status, o.Object), nil
	case f.ConcurrentWrite:
		if err := t.touch(r, o.Detail); err != nil {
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

// touch makes the concurrent write to the object of a request. It reads the object with the request's credentials.
func (t *transport) touch(r *http.Request, subresource string) error {
	get := r.Clone(r.Context())
	get.Method = http.MethodGet
	get.Body = nil
	get.GetBody = nil
	get.ContentLength = 0
	get.URL.RawQuery = ""
	get.Header.Set("Accept", "application/json")
	if subresource != "" {
		get.URL.Path = path.Dir(get.URL.Path)
	}
	_, err := apifault.Touch(r.Context(), t.etcd, func() (*http.Response, error) { return t.next.RoundTrip(get) })
	return err
}

// write forwards a write, and notes whether it has created or removed its object. The response need not be closed.
func (t *transport) write(o *operation, r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	if err != nil || response.StatusCode == http.StatusSwitchingProtocols {
		return response, err
	}
	body, err := buffer(&response.Body)
	if err != nil || response.StatusCode >= http.StatusMultipleChoices || r.URL.Query().Has("dryRun") {
		return response, err
	}
	defer t.follow(o, r, response.StatusCode, body) // last, because it may wait for a read
	if o.Detail != "" {
		return response, nil
	}
	m := metadataOf(body)
	isDeleted := o.Verb == "delete" || m.isBeingDeleted
	switch {
	case response.StatusCode == http.StatusCreated:
		o.Object.Name = m.name
		t.added(o, m.uid)
	case isDeleted && !m.isHeld && o.Object.Kind != "Namespace": // whose finalizers are in its spec
		t.deleted(o.Object, m.uid)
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

// refusal returns apifault.Refusal as a response.
func refusal(status int, object naming.ClusterObject) *http.Response {
	header, body := apifault.Refusal(status, object.Kind, object.Name)
	response := &http.Response{
		StatusCode:    status,
		Status:        strconv.Itoa(status) + " " + http.StatusText(status),
		Proto:         "HTTP/1.1",
		ProtoMajor:    1,
		ProtoMinor:    1,
		Header:        http.Header{},
		Body:          io.NopCloser(bytes.NewReader(body)),
		ContentLength: int64(len(body)),
	}
	for name, value := range header {
		response.Header.Set(name, value)
	}
	return response
}
