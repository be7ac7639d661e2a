package engine

import (
	"fmt"
	"strings"
)

// A Permission is one verb on one resource, as in an RBAC rule.
type Permission struct {
	Verb, Group string
	// Resource is a plural with an optional subresource, such as "pods/log", or a non-resource path
	// that starts with a slash.
	Resource string
}

// ParsePermission is the inverse of Permission.String.
func ParsePermission(text string) (Permission, error) {
	words := strings.Fields(text)
	if len(words) != 2 || text != strings.ToLower(text) {
		return Permission{}, fmt.Errorf(`expected a verb and a resource in lower case, such as "get secrets" or "patch deployments.apps/scale", found %q`, text)
	}
	p := Permission{Verb: words[0], Resource: words[1]}
	if !p.IsPath() {
		resource, subresource, hasSubresource := strings.Cut(words[1], "/")
		if p.Resource, p.Group, _ = strings.Cut(resource, "."); hasSubresource {
			p.Resource += "/" + subresource
		}
	}
	return p, nil
}

// IsPath reports whether the permission is for a non-resource path.
func (p Permission) IsPath() bool { return strings.HasPrefix(p.Resource, "/") }

// String returns the verb and the resource, such as "patch deployments.apps/scale". The text is
// hashed into the IDs of findings, so it must not change.
func (p Permission) String() string {
	if p.Group == "" {
		return p.Verb + " " + p.Resource
	}
	resource, subresource, _ := strings.Cut(p.Resource, "/")
	return strings.TrimSuffix(p.Verb+" "+resource+"."+p.Group+"/"+subresource, "/")
}

// Rule returns the RBAC rule that grants the permission, as one line of YAML.
func (p Permission) Rule() string {
	if p.IsPath() {
		return fmt.Sprintf("{nonResourceURLs: [%q], verbs: [%s]}", p.Resource, p.Verb)
	}
	return fmt.Sprintf("{apiGroups: [%q], resources: [%s], verbs: [%s]}", p.Group, p.Resource, p.Verb)
}

// A Denial describes a request that the API server rejected for lack of an RBAC permission.
type Denial struct {
	// Permission is what the user lacks. For a check on the content of a write, it differs from the
	// request's own verb: "escalate", "bind", or "update" on an owner's finalizers.
	Permission Permission
	User       string
	// Namespace is where the permission is needed; it is empty for the cluster scope.
	Namespace string
	// Message is the message of the 403 response.
	Message string
	// Harmless reports that the request would have changed nothing: it is a get, a list or a dry run,
	// or its resource is not served. Programs probe for optional features with such requests.
	Harmless bool
	// GrantedIn lists other namespaces in which the user has the permission.
	GrantedIn []string
	// Causes describes the RoleBindings and ClusterRoleBindings that look intended for the user,
	// but grant it nothing.
	Causes []string
}
