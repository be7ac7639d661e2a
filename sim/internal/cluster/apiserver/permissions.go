package apiserver

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/auth"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/setting"
)

// RBAC configures authorization. A request without a user comes from the administrator, and so do
// direct Go calls. Discovery needs the default roles of Options.Cluster.
type RBAC = auth.RBACSettings

// A Grant is a Permission that a Role gives to a ServiceAccount, which is the User. Used reports that the permission
// allowed a request, or that the user granted it to others by writing a role or binding.
type Grant = setting.Grant

// Authority returns the CA certificate that accompanies tokens and that each namespace has in
// kube-root-ca.crt.
func Authority() string { return caCertificate }

// BindingProblems describes why a ServiceAccount user may have fewer permissions than its
// installation intends. It returns nil for other users, and without RBAC.
func (s *Server) BindingProblems(user string) []string { return s.auth.BindingProblems(user) }

// AuthorizedUsers returns the sorted names of the users whose requests RBAC has evaluated.
func (s *Server) AuthorizedUsers() []string { return s.auth.AuthorizedUsers() }

// Grants returns the permissions that the current bindings give to the ServiceAccounts among
// AuthorizedUsers.
func (s *Server) Grants() []Grant { return s.auth.Grants() }
