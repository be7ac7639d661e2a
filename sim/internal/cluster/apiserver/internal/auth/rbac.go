package auth

import (
	"context"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	authentication "k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/setting"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// RBACSettings configure authorization.
type RBACSettings struct {
	// Users maps process names to user names. An entry overrides the user of the process's pod.
	Users map[string]string
	// Exempt lists processes whose requests are always allowed.
	Exempt []string
	// Allowed lists permissions that every process has in addition to those of its roles.
	Allowed []engine.Permission
	// OwnerReferences enables the admission plugin OwnerReferencesPermissionEnforcement.
	OwnerReferences bool
}

// An enforcer holds the authorization state of a server.
type enforcer struct {
	RBACSettings
	roles   *builtin.Roles // cached snapshot of roles and bindings; reset to nil when one is written
	allowed map[accessKey]bool
	used    map[accessKey]bool // accesses ever allowed or granted to others; kept when the roles change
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
func (g *Authority) currentRoles() *builtin.Roles {
	if g.rbac.roles == nil {
		var objects []runtime.Object
		for _, kind := range []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"} {
			for _, typed := range objectstore.TypedObjects(g, kind) {
				if role, ok := typed.(*rbacv1.ClusterRole); ok && role.AggregationRule != nil && g.Flags().LacksControllers() {
					typed = &rbacv1.ClusterRole{ObjectMeta: role.ObjectMeta, Rules: role.Rules} // aggregation is a controller's work
				}
				objects = append(objects, typed)
			}
		}
		g.rbac.roles, g.rbac.allowed = builtin.NewRoles(objects), map[accessKey]bool{}
	}
	return g.rbac.roles
}

// InvalidateRoles discards the snapshot and the cached decisions after a write to a role or binding.
func (g *Authority) InvalidateRoles(written *catalog.KindVersion) {
	if g.rbac != nil && written.Group == rbacv1.GroupName {
		g.rbac.roles = nil
	}
}

// userOf returns the user name of a request, or "" for the administrator.
func (g *Authority) userOf(r *engine.Request) string {
	if g.rbac != nil && g.rbac.Users[r.Process] != "" && r.Header[protocol.Delegated] == "" {
		return g.rbac.Users[r.Process]
	}
	return r.Header[protocol.RemoteUser]
}

// NewAccess starts the authorization of a request. It returns nil if the request needs none.
func (g *Authority) NewAccess(to RequestTarget, r *engine.Request) *Access {
	if g.rbac == nil || g.Sender == nil || isPrivileged(g.Sender) || to.Options == nil {
		return nil
	}
	if g.Flags() == nil && (r.Header[protocol.Delegated] != "" || slices.Contains(g.rbac.Exempt, r.Process)) {
		return nil
	}
	return &Access{gate: g, user: g.User(), to: to, info: to.InfoWithQuery(r.Method)}
}

// BindingProblems describes why a ServiceAccount user may have fewer permissions than its
// installation intends. It returns nil for other users, and without RBAC.
func (g *Authority) BindingProblems(user string) []string {
	namespace, name, err := serviceaccount.SplitUsername(user)
	if err != nil || g.rbac == nil {
		return nil
	}
	return g.currentRoles().Problems(namespace, name, func(other string) bool { return g.LookUp("ServiceAccount", other+"/"+name) != nil })
}

// AuthorizedUsers returns the sorted names of the users whose requests RBAC has evaluated.
func (g *Authority) AuthorizedUsers() []string {
	if g.rbac == nil {
		return nil
	}
	users := map[string]bool{}
	for key := range g.rbac.used {
		users[key.user] = true
	}
	return slices.Sorted(maps.Keys(users))
}

// Grants returns the permissions that the current bindings give to the ServiceAccounts among
// AuthorizedUsers.
func (g *Authority) Grants() (all []setting.Grant) {
	for _, user := range g.AuthorizedUsers() {
		namespace, name, err := serviceaccount.SplitUsername(user)
		if err != nil {
			continue
		}
		var requests []authorizer.AttributesRecord
		for key, allowed := range g.rbac.used {
			if allowed && key.user == user {
				requests = append(requests, key.attributes())
			}
		}
		for _, grant := range g.currentRoles().Grants(namespace, name, requests) {
			all = append(all, setting.Grant{User: user, Role: grant.Role, Permission: permissionOf(grant.Request), Used: grant.Used})
		}
	}
	return all
}

// reviewAccess returns the status of an access or rules review under RBAC.
func (g *Authority) reviewAccess(to RequestTarget, a *Access, content map[string]any) (map[string]any, error) {
	if a == nil { // the requester is exempt from RBAC, but the review may ask about other users
		a = &Access{gate: g, user: g.User(), to: to, info: to.Info, exempt: g.Flags() == nil}
	}
	return g.currentRoles().Review(a.context(), reviewer{a}, to.Res.Kind, content)
}

// A reviewer is the authorizer of access reviews. Its decisions are not recorded.
type reviewer struct{ *Access }

// Authorize implements authorizer.UnconditionalAuthorizer.
func (r reviewer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if a.GetUser().GetName() == r.user.GetName() && (r.exempt || slices.Contains(r.gate.rbac.Allowed, permissionOf(a))) {
		return authorizer.DecisionAllow, "", nil
	}
	return r.gate.currentRoles().Authorize(ctx, a)
}

func isPrivileged(u authentication.Info) bool {
	return slices.Contains(u.GetGroups(), authentication.SystemPrivilegedGroup)
}

// A serverAuthorizer decides on impersonation, and answers the CEL expressions of admission. Only a bare
// server denies anything here.
type serverAuthorizer struct{ gate *Authority }

// Authorize implements authorizer.UnconditionalAuthorizer.
func (by serverAuthorizer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if by.gate.Flags() == nil || by.gate.rbac == nil || isPrivileged(a.GetUser()) {
		return authorizer.DecisionAllow, "", nil
	}
	return by.gate.currentRoles().Authorize(ctx, a)
}
