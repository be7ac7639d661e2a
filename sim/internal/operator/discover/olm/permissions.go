package olm

import (
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// An olmPermission gives rules to a ServiceAccount.
type olmPermission struct {
	ServiceAccountName string
	Rules              []rbacv1.PolicyRule
}

// permissions returns the bundle's ServiceAccounts, roles and bindings. The rules for the operator's own namespace hold
// in its target namespaces too. If those are all, OLM also lets the operator read namespaces.
func (v *ServiceVersion) permissions() (all []objects.RepositoryObject) {
	spec := v.Spec.Install.Spec
	targets, _ := v.targets()
	numbered := func(i int) string { return fmt.Sprintf("%s-%d", v.Name(), i+1) }
	clusterWide := slices.Clone(spec.ClusterPermissions)
	for i, p := range spec.Permissions {
		for _, namespace := range append([]string{v.namespace()}, targets...) {
			all = append(all, v.grant("Role", namespace, numbered(i), p.Rules, p.ServiceAccountName)...)
		}
		if targets == nil {
			p.Rules = append(slices.Clone(p.Rules), rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"namespaces"}, Verbs: []string{"get", "list", "watch"}})
			clusterWide = append(clusterWide, p)
		}
	}
	for i, p := range clusterWide {
		all = append(all, v.grant("ClusterRole", "", numbered(i), p.Rules, p.ServiceAccountName)...)
	}
	var accounts []string
	for _, p := range slices.Concat(spec.Permissions, spec.ClusterPermissions) {
		if !slices.Contains(accounts, p.ServiceAccountName) {
			accounts = append(accounts, p.ServiceAccountName)
		}
	}
	if len(accounts) == 0 {
		return all
	}
	condition := rbacv1.PolicyRule{
		APIGroups: []string{"operators.coreos.com"}, Resources: []string{"operatorconditions"}, ResourceNames: []string{v.Metadata.Name}, Verbs: []string{"get", "update", "patch"},
	}
	return append(all, v.grant("Role", v.namespace(), v.Name()+"-condition", []rbacv1.PolicyRule{condition}, accounts...)...)
}

// grant returns ServiceAccounts of the operator's namespace, a role, and the binding between them.
func (v *ServiceVersion) grant(kind, namespace, name string, rules []rbacv1.PolicyRule, accounts ...string) (all []objects.RepositoryObject) {
	var subjects []rbacv1.Subject
	for _, account := range accounts {
		all = append(all, v.object("v1", rbacv1.ServiceAccountKind, account, nil))
		subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: v.namespace()})
	}
	rbac := rbacv1.SchemeGroupVersion.String()
	role := v.object(rbac, kind, name, map[string]any{"rules": rules})
	binding := v.object(rbac, kind+"Binding", name, map[string]any{"roleRef": rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: name}, "subjects": subjects})
	role.SetNamespace(namespace)
	binding.SetNamespace(namespace)
	return append(all, role, binding)
}
