package builtin

import (
	"context"
	"maps"
	"reflect"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	rbacauthorizer "k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
)

// Roles is a snapshot of a cluster's roles and bindings, with Kubernetes' RBAC authorizer over it.
// It is not safe for concurrent use.
type Roles struct {
	roles           map[[2]string]*rbacv1.Role // Roles by namespace and name
	clusterRoles    map[string]*rbacv1.ClusterRole
	bindings        map[string][]*rbacv1.RoleBinding // RoleBindings by namespace
	clusterBindings []*rbacv1.ClusterRoleBinding
	aggregated      map[string]*rbacv1.ClusterRole // ClusterRoles with their aggregated rules, computed on demand
	rbac            *rbacauthorizer.RBACAuthorizer
}

// NewRoles returns a snapshot of the rbac/v1 objects, which must not be modified afterwards. Bindings
// are evaluated in the given order.
func NewRoles(objects []runtime.Object) *Roles {
	r := &Roles{
		roles: map[[2]string]*rbacv1.Role{}, clusterRoles: make(map[string]*rbacv1.ClusterRole, len(objects)/2),
		bindings: map[string][]*rbacv1.RoleBinding{}, aggregated: map[string]*rbacv1.ClusterRole{},
	}
	for _, object := range objects {
		switch o := object.(type) {
		case *rbacv1.Role:
			r.roles[[2]string{o.Namespace, o.Name}] = o
		case *rbacv1.ClusterRole:
			r.clusterRoles[o.Name] = o
		case *rbacv1.RoleBinding:
			r.bindings[o.Namespace] = append(r.bindings[o.Namespace], o)
		case *rbacv1.ClusterRoleBinding:
			r.clusterBindings = append(r.clusterBindings, o)
		}
	}
	l := listers{Roles: r}
	r.rbac = rbacauthorizer.New(l, l, l, l)
	return r
}

// Authorize implements authorizer.UnconditionalAuthorizer. As in kube-apiserver, members of
// system:masters are allowed without consulting any role.
func (r *Roles) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if slices.Contains(a.GetUser().GetGroups(), user.SystemPrivilegedGroup) {
		return authorizer.DecisionAllow, "", nil
	}
	decision, reason, err := r.rbac.Authorize(ctx, a)
	if decision != authorizer.DecisionAllow && reason != "" {
		reason = "rbac: " + reason // kube-apiserver prefixes the name of each authorizer that had no opinion
	}
	return decision, reason, err
}

// GrantedIn returns the sorted namespaces in which the request would be allowed.
func (r *Roles) GrantedIn(a authorizer.AttributesRecord) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.bindings)), func(namespace string) bool {
		a.Namespace = namespace
		decision, _, _ := r.Authorize(context.Background(), a) // the RBAC authorizer returns no errors
		return decision != authorizer.DecisionAllow
	})
}

// aggregate returns a ClusterRole with the rules that the aggregation controller would give it.
func (r *Roles) aggregate(role *rbacv1.ClusterRole) *rbacv1.ClusterRole {
	if role.AggregationRule == nil {
		return role
	}
	if r.aggregated[role.Name] == nil {
		complete := *role
		complete.Rules = r.appendAggregated(nil, role, map[string]bool{role.Name: true})
		r.aggregated[role.Name] = &complete
	}
	return r.aggregated[role.Name]
}

// appendAggregated appends the rules of the ClusterRoles that a role selects, directly or through
// other aggregated roles.
func (r *Roles) appendAggregated(rules []rbacv1.PolicyRule, role *rbacv1.ClusterRole, seen map[string]bool) []rbacv1.PolicyRule {
	names := slices.Sorted(maps.Keys(r.clusterRoles))
	for _, s := range role.AggregationRule.ClusterRoleSelectors {
		selector, err := metav1.LabelSelectorAsSelector(&s)
		if err != nil {
			continue // not reached: the role was validated when it was stored
		}
		for _, name := range names {
			part := r.clusterRoles[name]
			if seen[name] || !selector.Matches(labels.Set(part.Labels)) {
				continue
			}
			if seen[name] = true; part.AggregationRule != nil {
				rules = r.appendAggregated(rules, part, seen)
				continue
			}
			for _, rule := range part.Rules {
				if !slices.ContainsFunc(rules, func(other rbacv1.PolicyRule) bool { return reflect.DeepEqual(other, rule) }) {
					rules = append(rules, rule)
				}
			}
		}
	}
	return rules
}

// listers gives Kubernetes' rule resolver access to a snapshot.
type listers struct {
	*Roles
	// storage makes a missing role return the error of kube-apiserver's storage layer instead of a
	// lister's. In kube-apiserver, the escalation check reads from storage and the authorizer from
	// listers.
	storage bool
}

func (l listers) GetRole(ctx context.Context, namespace, name string) (*rbacv1.Role, error) {
	if role := l.roles[[2]string{namespace, name}]; role != nil {
		return role, nil
	}
	return nil, l.notFound(ctx, "role", name)
}

func (l listers) GetClusterRole(ctx context.Context, name string) (*rbacv1.ClusterRole, error) {
	if role := l.clusterRoles[name]; role != nil {
		return l.aggregate(role), nil
	}
	return nil, l.notFound(ctx, "clusterrole", name)
}

// notFound returns the error for a missing role. Storage names the resource of the request instead of
// that of the role.
func (l listers) notFound(ctx context.Context, resource, name string) error {
	if info, ok := request.RequestInfoFrom(ctx); ok && l.storage {
		resource = info.Resource
	}
	return apierrors.NewNotFound(rbacv1.Resource(resource), name)
}

func (l listers) ListRoleBindings(_ context.Context, namespace string) ([]*rbacv1.RoleBinding, error) {
	return l.bindings[namespace], nil
}

func (l listers) ListClusterRoleBindings(context.Context) ([]*rbacv1.ClusterRoleBinding, error) {
	return l.clusterBindings, nil
}
