package lockstep

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
)

// transport is the http.RoundTripper that blocks each request until the engine answers it.
type transport struct{ process *process }

// externalKey is the context key that marks a request as not for the API server.
type externalKey struct{}

// externalTransport sends requests to external systems.
type externalTransport struct{ http.RoundTripper }

func (s externalTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return s.RoundTripper.RoundTrip(r.WithContext(context.WithValue(r.Context(), externalKey{}, true)))
}

// forwardedHeaders are the header fields that affect an answer. The others are dropped.
var forwardedHeaders = []string{"Accept", "Content-Type"}

// Header fields that the transport adds to a request, named as proxies name them.
const (
	// RemoteUser is the user that makes a request to the API server.
	RemoteUser = "X-Remote-User"
	// Delegated is set if a request does not use the pod's own permissions: it impersonates a user or
	// carries another token.
	Delegated = "X-Remote-Delegated"
	// ForwardedProto is the URL scheme of a request to an external system.
	ForwardedProto = "X-Forwarded-Proto"
)

// requestUser returns the impersonated user, or else the pod's service account. It returns "" for a
// program without a pod.
func requestUser(r *http.Request) string {
	user := r.Header.Get("Impersonate-User")
	if user == "" && podNetwork != nil {
		user = podNetwork.account
	}
	return user
}

// isDelegated reports whether a request to the API server acts as someone other than the pod.
func isDelegated(r *http.Request) bool {
	credentials := r.Header.Get("Authorization")
	return r.Header.Get("Impersonate-User") != "" || podNetwork != nil && credentials != "" && credentials != "Bearer "+Token
}

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if jitter := t.process.run.jitter; jitter != nil && strings.Contains(r.URL.RawQuery, "timeoutSeconds=") {
		jitter.watches.Add(1)
	}
	a := Arrival{Kind: Request, Method: r.Method, Path: stripWatchTimeout(r.URL.RequestURI()), Header: make(map[string]string, len(forwardedHeaders))}
	for _, name := range forwardedHeaders {
		if v := r.Header.Get(name); v != "" {
			a.Header[name] = v
		}
	}
	if r.Context().Value(externalKey{}) != nil {
		a.System, a.Header[ForwardedProto] = r.URL.Host, r.URL.Scheme
	} else if servesSuite { // the server authenticates a suite's requests itself
		for name, values := range r.Header {
			a.Header[name] = strings.Join(values, "\n")
		}
	} else if user := requestUser(r); user != "" {
		if a.Header[RemoteUser] = user; isDelegated(r) {
			a.Header[Delegated] = "true"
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
		afterCancel(r.Context())
		return nil, err
	}
	afterRead(nil)
	return respond(r, answer, x)
}

// send posts a request and waits for its answer.
func (t transport) send(ctx context.Context, a Arrival) (Action, *exchange, error) {
	enterSimulator()
	defer leaveSimulator()
	x := newExchange(t.process)
	x.body = newBody(ctx, x)
	raceRelease(x)
	if err := t.process.post(a, x); err != nil {
		return Action{}, nil, err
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

func respond(r *http.Request, a Action, x *exchange) (*http.Response, error) {
	if a.Kind == Fail && a.Error == Refused {
		return nil, refused("tcp")
	}
	if a.Kind == Fail {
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
	if a.Kind == Open {
		resp.Body = x.body
		return resp, nil
	}
	resp.ContentLength = int64(len(a.Body))
	resp.Body = io.NopCloser(bytes.NewReader(a.Body))
	return resp, nil
}
