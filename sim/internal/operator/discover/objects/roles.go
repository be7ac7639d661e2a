package objects

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// IsRBAC reports whether the object is a role or a binding.
func (o *RepositoryObject) IsRBAC() bool { return o.GroupVersionKind().Group == rbacv1.GroupName }

// HasRoles reports whether any of the objects is a role or a binding.
func HasRoles(objects []RepositoryObject) bool {
	return slices.ContainsFunc(objects, func(object RepositoryObject) bool { return object.IsRBAC() })
}

// RoleRules returns the rules of the Roles and ClusterRoles among the objects.
func RoleRules(objects []RepositoryObject) (all []rbacv1.PolicyRule) {
	for _, o := range objects {
		var role rbacv1.ClusterRole
		if strings.HasSuffix(o.GetKind(), "Role") && runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &role) == nil {
			all = append(all, role.Rules...)
		}
	}
	return all
}
