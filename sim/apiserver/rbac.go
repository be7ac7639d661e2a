package apiserver

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	authentication "k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/setting"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// RBAC configures authorization. A request without a user comes from the administrator, and so do
// direct Go calls. Discovery needs the default roles of Options.Cluster.
type RBAC struct {
	// Users maps process names to user names. An entry overrides the user of the process's pod.
	Users map[string]string
	// Exempt lists processes whose requests are always allowed.
	Exempt []string
	// Allowed lists permissions that every process has in addition to those of its roles.
	Allowed []engine.Permission
	// OwnerReferences enables the admission plugin OwnerReferencesPermissionEnforcement.
	OwnerReferences bool
}

// A Grant is a Permission that a Role gives to a ServiceAccount, which is the User. Used reports that the permission
// allowed a request, or that the user granted it to others by writing a role or binding.
type Grant = setting.Grant

// An enforcer holds the authorization state of a server.
type enforcer struct {
	RBAC
	roles   *builtin.Roles // cached snapshot of roles and bindings; reset to nil when one is written
	allowed map[accessKey]bool
	used    map[accessKey]bool // accesses ever allowed or granted to others; kept when the roles change
}

func newEnforcer(settings RBAC) *enforcer {
	return &enforcer{RBAC: settings, used: map[accessKey]bool{}}
}

// An accessKey is a comparable form of the attributes that RBAC evaluates.
type accessKey struct {
	user, namespace, name string
	engine.Permission
}

func keyOf(a authorizer.Attributes) accessKey {
	return accessKey{a.GetUser().GetName(), a.GetNamespace(), a.GetName(), permissionOf(a)}
}

func (k accessKey) attributes() authorizer.AttributesRecord {
	a := authorizer.AttributesRecord{User: userNamed(k.user), Verb: k.Verb}
	if k.IsPath() {
		a.Path = k.Resource
		return a
	}
	a.ResourceRequest, a.APIGroup, a.Namespace, a.Name = true, k.Group, k.namespace, k.name
	a.Resource, a.Subresource, _ = strings.Cut(k.Resource, "/")
	return a
}

func permissionOf(a authorizer.Attributes) engine.Permission {
	p := engine.Permission{Verb: a.GetVerb(), Group: a.GetAPIGroup(), Resource: a.GetResource()}
	switch {
	case !a.IsResourceRequest():
		p.Resource = a.GetPath()
	case a.GetSubresource() != "":
		p.Resource += "/" + a.GetSubresource()
	}
	return p
}

// currentRoles returns the snapshot of the stored roles and bindings. RBAC must be enabled.
func (s *Server) currentRoles() *builtin.Roles {
	if s.rbac.roles == nil {
		var objects []runtime.Object
		for _, kind := range []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"} {
			for _, typed := range s.typedObjects(kind) {
				if role, ok := typed.(*rbacv1.ClusterRole); ok && role.AggregationRule != nil && s.lacksControllers() {
					typed = &rbacv1.ClusterRole{ObjectMeta: role.ObjectMeta, Rules: role.Rules} // aggregation is a controller's work
				}
				objects = append(objects, typed)
			}
		}
		s.rbac.roles, s.rbac.allowed = builtin.NewRoles(objects), map[accessKey]bool{}
	}
	return s.rbac.roles
}

// invalidateRoles discards the snapshot and the cached decisions after a write to a role or binding.
func (s *Server) invalidateRoles(written *resource) {
	if s.rbac != nil && written.Group == rbacv1.GroupName {
		s.rbac.roles = nil
	}
}

// userOf returns the user name of a request, or "" for the administrator.
func (s *Server) userOf(r *engine.Request) string {
	if s.rbac != nil && s.rbac.Users[r.Process] != "" && r.Header[lockstep.Delegated] == "" {
		return s.rbac.Users[r.Process]
	}
	return r.Header[lockstep.RemoteUser]
}

// newAccess starts the authorization of a request. It returns nil if the request needs none.
func (s *Server) newAccess(to *route, r *engine.Request) *access {
	if s.rbac == nil || s.sender == nil || isPrivileged(s.sender) || to.options == nil {
		return nil
	}
	if s.bare == nil && (r.Header[lockstep.Delegated] != "" || slices.Contains(s.rbac.Exempt, r.Process)) {
		return nil
	}
	a := &access{server: s, user: s.user(), to: to, info: to.info}
	if to.info.Verb == "list" && len(to.options) > 0 { // the query may select a watch, or a single name
		if info, err := paths.NewRequestInfo(&http.Request{Method: r.Method, URL: &url.URL{Path: to.info.Path, RawQuery: to.options.Encode()}}); err == nil {
			a.info = info
		}
	}
	return a
}

// BindingProblems describes why a ServiceAccount user may have fewer permissions than its
// installation intends. It returns nil for other users, and without RBAC.
func (s *Server) BindingProblems(user string) []string {
	namespace, name, err := serviceaccount.SplitUsername(user)
	if err != nil || s.rbac == nil {
		return nil
	}
	return s.currentRoles().Problems(namespace, name, func(other string) bool { return s.lookUp("ServiceAccount", other+"/"+name) != nil })
}

// AuthorizedUsers returns the sorted names of the users whose requests RBAC has evaluated.
func (s *Server) AuthorizedUsers() []string {
	if s.rbac == nil {
		return nil
	}
	users := map[string]bool{}
	for key := range s.rbac.used {
		users[key.user] = true
	}
	return slices.Sorted(maps.Keys(users))
}

// Grants returns the permissions that the current bindings give to the ServiceAccounts among
// AuthorizedUsers.
func (s *Server) Grants() (all []Grant) {
	for _, user := range s.AuthorizedUsers() {
		namespace, name, err := serviceaccount.SplitUsername(user)
		if err != nil {
			continue
		}
		var requests []authorizer.AttributesRecord
		for key, allowed := range s.rbac.used {
			if allowed && key.user == user {
				requests = append(requests, key.attributes())
			}
		}
		for _, g := range s.currentRoles().Grants(namespace, name, requests) {
			all = append(all, Grant{User: user, Role: g.Role, Permission: permissionOf(g.Request), Used: g.Used})
		}
	}
	return all
}

// reviewAccess returns the status of an access or rules review under RBAC.
func (s *Server) reviewAccess(to *route, content map[string]any) (map[string]any, error) {
	a := to.access
	if a == nil { // the requester is exempt from RBAC, but the review may ask about other users
		a = &access{server: s, user: s.user(), to: to, info: to.info, exempt: s.bare == nil}
	}
	return s.currentRoles().Review(a.context(), reviewer{a}, to.res.Kind, content)
}

// A reviewer is the authorizer of access reviews. Its decisions are not recorded.
type reviewer struct{ *access }

// Authorize implements authorizer.UnconditionalAuthorizer.
func (r reviewer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if a.GetUser().GetName() == r.user.GetName() && (r.exempt || slices.Contains(r.server.rbac.Allowed, permissionOf(a))) {
		return authorizer.DecisionAllow, "", nil
	}
	return r.server.currentRoles().Authorize(ctx, a)
}

func isPrivileged(u authentication.Info) bool {
	return slices.Contains(u.GetGroups(), authentication.SystemPrivilegedGroup)
}

// A serverAuthorizer decides on impersonation, and answers the CEL expressions of admission. Only a bare
// server denies anything here.
type serverAuthorizer struct{ server *Server }

// Authorize implements authorizer.UnconditionalAuthorizer.
func (by serverAuthorizer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if by.server.bare == nil || by.server.rbac == nil || isPrivileged(a.GetUser()) {
		return authorizer.DecisionAllow, "", nil
	}
	return by.server.currentRoles().Authorize(ctx, a)
}
