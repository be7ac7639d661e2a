package builtin

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
)

// Policy returns kube-apiserver's bootstrap roles or role bindings of one kind, in no particular
// order.
func Policy(kind string) []runtime.Object {
	switch kind {
	case "ClusterRole":
		return objects(bootstrappolicy.ClusterRoles(), bootstrappolicy.ControllerRoles())
	case "ClusterRoleBinding":
		return objects(bootstrappolicy.ClusterRoleBindings(), bootstrappolicy.ControllerRoleBindings())
	case "Role":
		return objects(slices.Collect(maps.Values(bootstrappolicy.NamespaceRoles()))...)
	case "RoleBinding":
		return objects(slices.Collect(maps.Values(bootstrappolicy.NamespaceRoleBindings()))...)
	}
	return nil
}

func objects[T any](lists ...[]T) (all []runtime.Object) {
	for _, o := range slices.Concat(lists...) {
		all = append(all, any(&o).(runtime.Object))
	}
	return all
}
