package agent

import (
	"context"
	"net/http"
)

// externalKey is the context key that marks a request as not for the API server.
type externalKey struct{}

// externalTransport sends requests to external systems.
type externalTransport struct{ http.RoundTripper }

func (s externalTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return s.RoundTripper.RoundTrip(r.WithContext(context.WithValue(r.Context(), externalKey{}, true)))
}

// IsExternal reports whether a request has come through Env.Systems.
func IsExternal(r *http.Request) bool { return r.Context().Value(externalKey{}) != nil }
