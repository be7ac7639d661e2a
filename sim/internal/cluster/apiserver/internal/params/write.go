package params

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/auth"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
)

// WriteOptions say how one write is made, and for whom.
type WriteOptions struct {
	At          catalog.Endpoint // the API version that the request addressed; zero for direct Go calls
	Subresource string
	Put         bool // the write replaces the whole object, as opposed to patching it
	Apply       bool // the write is a server-side apply
	DryRun      bool
	Manager     string
	Force       bool            // an apply may take over fields of other managers
	Query       *RequestOptions // the HTTP request's options; nil for direct Go calls
	Access      *auth.Access    // the request's authorization; nil unless RBAC applies
	Managed     bool            // managedFields are already computed
	Scale       bool            // the write comes through the scale subresource
	Reviewed    bool            // admission has already run
}

// ManagerID returns the writer's name in managedFields.
func (w WriteOptions) ManagerID() ownership.ManagerID {
	id := ownership.ManagerID{Manager: cmp.Or(w.Manager, ownership.DirectManager), Subresource: w.Subresource}
	if w.At.IsBuiltinView() {
		id.Version = w.At.GroupVersion()
	}
	return id
}
