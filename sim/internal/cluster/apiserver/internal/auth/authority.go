// Package auth finds the user of a request, authorizes the request with RBAC, and answers the reviews of tokens and
// permissions.
package auth

import (
	"time"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apipath"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// An AuthHost is the server for which an Authority works.
type AuthHost interface {
	objectstore.ServerState
	// Flags returns nil unless the server is bare.
	Flags() *serverflags.BareFlags
	// Now returns the time against which tokens expire.
	Now() time.Time
}

// An Authority authenticates and authorizes the requests of one server.
type Authority struct {
	AuthHost
	Sender user.Info // the user of the request being served; nil if it names none
	rbac   *enforcer // nil if every request is allowed
}

// SetRBAC replaces the settings of RBAC, and forgets all decisions. With nil, every request is allowed.
func (g *Authority) SetRBAC(settings *RBACSettings) {
	g.rbac = nil
	if settings != nil {
		g.rbac = &enforcer{RBACSettings: *settings, used: map[accessKey]bool{}}
	}
}

// User returns the sender of the current request, or the administrator if it is unknown.
func (g *Authority) User() user.Info {
	if g.Sender == nil {
		return kind.Everybody
	}
	return g.Sender
}

// Authorizer returns the authorizer for the CEL expressions of admission.
func (g *Authority) Authorizer() authorizer.UnconditionalAuthorizer { return serverAuthorizer{g} }

// A RequestTarget is what a request addresses.
type RequestTarget struct {
	apipath.ParsedRequest
	Res                    *catalog.KindVersion // nil if the path names no served resource
	Namespace, Subresource string
}
