package apiserver

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
)

// AddInstance configures another kube-apiserver on the storage of a bare server: one that restarts with new flags, or one
// that shares its etcd with others. The names of the flags have no dashes, and ignored has those that the server does not honour.
// After a call of activate, the server behaves like that kube-apiserver, until another is activated.
func (s *Server) AddInstance(flags map[string]string) (activate func(), ignored []string) {
	c, ignored := serverflags.Parse(flags, s.bare.Controllers)
	if !slices.Equal(c.ServiceRanges, s.bare.ServiceRanges) { // the ServiceCIDR of the first server cannot change
		ignored = append(ignored, "--service-cluster-ip-range="+strings.Join(c.ServiceRanges, ","))
		c.ServiceRanges = s.bare.ServiceRanges
	}
	if c.RBAC && !s.bare.RBAC {
		s.loadMissingPolicy()
	}
	return func() { s.activate(c) }, ignored
}

// activate gives the server the behaviour that some flags select.
func (s *Server) activate(c *serverflags.BareFlags) {
	if s.bare == c {
		return
	}
	s.bare = c
	var settings *RBAC
	if c.RBAC {
		settings = &RBAC{OwnerReferences: c.ChecksOwnerReferences()}
	}
	s.auth.SetRBAC(settings)
	s.noOps = noOpCache{} // other admission plugins may change or refuse the same requests
	s.selectAPIs(c.APIs)
}

// loadMissingPolicy creates the default roles and bindings, which a server without RBAC has not created.
func (s *Server) loadMissingPolicy() {
	for _, kind := range []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"} {
		for _, object := range builtin.Policy(kind) {
			content := jsonmap.MustFromTyped(object)
			res := s.catalog.ByKind[kind]
			if s.store(res).Get(objectstore.RefOf(res, jsonmap.Child(content, "metadata")).Key()) == nil {
				s.loadBootstrap(content)
			}
		}
	}
}
