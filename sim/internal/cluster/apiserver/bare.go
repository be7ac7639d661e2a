package apiserver

import (
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A bare server is a kube-apiserver without the rest of a cluster, as envtest starts it. Tests assert on
// details of such a server that scenarios do without for speed, such as the warnings about unknown fields.

// NewBare returns a server that behaves like a kube-apiserver with the given flags and no other component.
// The names of the flags have no leading dashes. ignored has the flags, or the parts of their values, that
// the server does not honour, each as "--name=value". A flag of etcd has the prefix "etcd.".
//
// Options.Cluster means that fakes of Kubernetes' controllers run. The flags replace Options.RBAC and
// Options.ServiceAccounts, and the server always offers protobuf.
func NewBare(o Options, flags map[string]string) (s *Server, ignored []string) {
	c, ignored := serverflags.Parse(flags, o.Cluster)
	o.Cluster = true
	o.Protobuf = true
	s = New(o)
	s.activate(c)
	s.initialCatalog = s.catalog
	s.admission.ProtectStorage = !c.Controllers
	s.Observe(s.syncDerivedObjects)
	return s, ignored
}

// SetAggregator passes each authorized request of a bare server to aggregate, as kube-apiserver passes it to its
// aggregation layer. The function "local" serves the request as the server would without that layer.
func (s *Server) SetAggregator(aggregate func(r *engine.Request, sender user.Info, local func() *engine.Response) *engine.Response) {
	s.aggregate = aggregate
}
