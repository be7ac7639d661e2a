package network

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// RequestUser returns the impersonated user, or else the pod's service account. It returns "" for a
// program without a pod.
func RequestUser(r *http.Request) string {
	user := r.Header.Get("Impersonate-User")
	if user == "" && podNetwork != nil {
		user = podNetwork.account
	}
	return user
}

// IsDelegated reports whether a request to the API server acts as someone other than the pod.
func IsDelegated(r *http.Request) bool {
	credentials := r.Header.Get("Authorization")
	return r.Header.Get("Impersonate-User") != "" || podNetwork != nil && credentials != "" && credentials != "Bearer "+protocol.Token
}
