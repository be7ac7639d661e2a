package bubble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// transport is the http.RoundTripper that blocks each request until the engine answers it.
type transport struct{ process *process }

// forwardedHeaders are the header fields that affect an answer. The others are dropped.
var forwardedHeaders = []string{"Accept", "Content-Type"}

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if jitter := t.process.run.jitter; jitter != nil && strings.Contains(r.URL.RawQuery, "timeoutSeconds=") {
		jitter.watches.Add(1)
	}
	a := protocol.Arrival{Kind: protocol.Request, Method: r.Method, Path: stripWatchTimeout(r.URL.RequestURI()), Header: make(map[string]string, len(forwardedHeaders))}
	for _, name := range forwardedHeaders {
		if v := r.Header.Get(name); v != "" {
			a.Header[name] = v
		}
	}
	if agent.IsExternal(r) {
		a.System, a.Header[protocol.ForwardedProto] = r.URL.Host, r.URL.Scheme
	} else if self.ServesSuite { // the server authenticates a suite's requests itself
		for name, values := range r.Header {
			a.Header[name] = strings.Join(values, "\n")
		}
	} else if user := network.RequestUser(r); user != "" {
		if a.Header[protocol.RemoteUser] = user; network.IsDelegated(r) {
			a.Header[protocol.Delegated] = "true"
		}
	}
	if r.Body != nil {
		b, err := io.ReadAll(r.Body)
		r.Body.Close()
		if err != nil {
			return nil, err
		}
		a.Body = b
	}
	if answer, ok := t.process.run.discover(&a); ok {
		return respond(r, answer, nil)
	}
	answer, x, err := t.send(r.Context(), a)
	if err != nil {
		detector.AfterCancel(r.Context())
		return nil, err
	}
	detector.AfterRead(nil)
	return respond(r, answer, x)
}

// send posts a request and waits for its answer.
func (t transport) send(ctx context.Context, a protocol.Arrival) (protocol.Action, *exchange, error) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	x := newExchange(t.process)
	x.body = newBody(ctx, x)
	detector.Release(x)
	if err := t.process.post(a, x); err != nil {
		return protocol.Action{}, nil, err
	}
	answer, err := x.wait(ctx)
	return answer, x, err
}

// stripWatchTimeout removes the timeoutSeconds parameter, which client-go randomizes for watches.
// It would otherwise affect the order of simultaneous requests, which are sorted by path.
func stripWatchTimeout(path string) string {
	before, after, ok := strings.Cut(path, "timeoutSeconds=")
	if !ok {
		return path
	}
	after = strings.TrimLeft(after, "0123456789")
	if rest, more := strings.CutPrefix(after, "&"); more {
		return before + rest
	}
	return strings.TrimRight(before, "?&") + after
}

func respond(r *http.Request, a protocol.Action, x *exchange) (*http.Response, error) {
	if a.Kind == protocol.Fail && a.Error == protocol.Refused {
		return nil, network.RefusedError("tcp")
	}
	if a.Kind == protocol.Fail {
		return nil, errors.New(a.Error)
	}
	resp := &http.Response{
		StatusCode: a.Status, Status: http.StatusText(a.Status),
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: make(http.Header, len(a.Header)), Request: r, ContentLength: -1,
	}
	for k, v := range a.Header {
		resp.Header[http.CanonicalHeaderKey(k)] = []string{v}
	}
	if a.Kind == protocol.Open {
		resp.Body = x.body
		return resp, nil
	}
	resp.ContentLength = int64(len(a.Body))
	resp.Body = io.NopCloser(bytes.NewReader(a.Body))
	return resp, nil
}
