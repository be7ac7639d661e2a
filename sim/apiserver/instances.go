package apiserver

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
)

// AddInstance configures another kube-apiserver on the storage of a bare server: one that restarts with new flags, or one
// that shares its etcd with others. The names of the flags have no dashes, and ignored has those that the server does not honour.
// After a call of activate, the server behaves like that kube-apiserver, until another is activated.
func (s *Server) AddInstance(flags map[string]string) (activate func(), ignored []string) {
	c, ignored := newBareConfig(flags, s.bare.controllers)
	if !slices.Equal(c.serviceRanges, s.bare.serviceRanges) { // the ServiceCIDR of the first server cannot change
		ignored = append(ignored, "--service-cluster-ip-range="+strings.Join(c.serviceRanges, ","))
		c.serviceRanges = s.bare.serviceRanges
	}
	if c.rbac && !s.bare.rbac {
		s.loadMissingPolicy()
	}
	return func() { s.activate(c) }, ignored
}

// activate gives the server the behaviour that some flags select.
func (s *Server) activate(c *bareConfig) {
	if s.bare == c {
		return
	}
	s.bare = c
	s.rbac = nil
	if c.rbac {
		s.rbac = newEnforcer(RBAC{OwnerReferences: c.plugins[ownerReferencesPlugin]})
	}
	s.noOps = noOpCache{} // other admission plugins may change or refuse the same requests
	s.selectAPIs(c.apis)
}

// loadMissingPolicy creates the default roles and bindings, which a server without RBAC has not created.
func (s *Server) loadMissingPolicy() {
	for _, kind := range []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"} {
		for _, object := range builtin.Policy(kind) {
			content := ToContent(object)
			res := s.catalog.byKind[kind]
			if s.store(res).get(refOf(res, child(content, "metadata")).Key()) == nil {
				s.loadBootstrap(content)
			}
		}
	}
}
