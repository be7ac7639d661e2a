package builtin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/component-helpers/auth/rbac/validation"
	rbacvalidation "k8s.io/kubernetes/pkg/registry/rbac/validation"
	rbacauthorizer "k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
)

// A binding is a RoleBinding, or a ClusterRoleBinding if namespace is empty.
type binding struct {
	namespace, name string
	role            rbacv1.RoleRef
	subjects        []rbacv1.Subject
}

func (b binding) String() string {
	if b.namespace == "" {
		return "ClusterRoleBinding " + b.name
	}
	return "RoleBinding " + b.namespace + "/" + b.name
}

// names reports whether the binding is for a ServiceAccount: by its name, its user name or the group
// of its namespace. Groups that contain all ServiceAccounts do not count.
func (b binding) names(namespace, name string) bool {
	return slices.ContainsFunc(b.subjects, func(s rbacv1.Subject) bool {
		return s.Kind == rbacv1.ServiceAccountKind && s.Name == name && cmp.Or(s.Namespace, b.namespace) == namespace ||
			s.Kind == rbacv1.UserKind && serviceaccount.MatchesUsername(namespace, name, s.Name) ||
			s.Kind == rbacv1.GroupKind && s.Name == serviceaccount.MakeNamespaceGroupName(namespace)
	})
}

func (r *Roles) allBindings() (all []binding) {
	for _, b := range r.clusterBindings {
		all = append(all, binding{"", b.Name, b.RoleRef, b.Subjects})
	}
	for _, namespace := range slices.Sorted(maps.Keys(r.bindings)) {
		for _, b := range r.bindings[namespace] {
			all = append(all, binding{namespace, b.Name, b.RoleRef, b.Subjects})
		}
	}
	return all
}

// resolver returns the rule resolver of kube-apiserver's storage.
func (r *Roles) resolver() *rbacvalidation.DefaultRuleResolver {
	l := listers{Roles: r, storage: true}
	return rbacvalidation.NewDefaultRuleResolver(l, l, l, l)
}

// Problems describes why a ServiceAccount may have fewer permissions than intended: no binding names
// it, a binding names it in another namespace, or its role is missing or aggregates nothing. exists
// reports whether there is a ServiceAccount of the same name in a namespace.
func (r *Roles) Problems(namespace, name string, exists func(namespace string) bool) (problems []string) {
	bound := false
	for _, b := range r.allBindings() {
		if b.names(namespace, name) {
			bound = true
			switch rules, err := r.resolver().GetRoleReferenceRules(context.Background(), b.role, b.namespace); {
			case err != nil:
				problems = append(problems, fmt.Sprintf("%s refers to the %s %s, which does not exist", b, b.role.Kind, b.role.Name))
			case len(rules) == 0 && b.role.Kind == "ClusterRole" && r.aggregated[b.role.Name] != nil:
				problems = append(problems, fmt.Sprintf("%s refers to the ClusterRole %s, whose aggregationRule selects no rules", b, b.role.Name))
			}
			continue
		}
		for _, s := range b.subjects {
			if other := cmp.Or(s.Namespace, b.namespace); s.Kind == rbacv1.ServiceAccountKind && s.Name == name && !exists(other) {
				problems = append(problems, fmt.Sprintf("%s names the ServiceAccount %s in namespace %s, but the program runs in namespace %s", b, name, other, namespace))
			}
		}
	}
	if !bound && problems == nil {
		return []string{fmt.Sprintf("no RoleBinding or ClusterRoleBinding names the ServiceAccount %s/%s", namespace, name)}
	}
	return problems
}

// A Grant is one verb on one resource that a role gives to a ServiceAccount.
type Grant struct {
	Role string // "ClusterRole manager" or "Role system/leader-election"
	// Request is the request that the grant allows, without a user. It may contain wildcards.
	Request authorizer.AttributesRecord
	Used    bool
}

// Grants returns what the bindings that name a ServiceAccount grant it. A grant is used if it allows
// one of the requests.
func (r *Roles) Grants(namespace, name string, requests []authorizer.AttributesRecord) (grants []Grant) {
	for _, b := range r.allBindings() {
		if !b.names(namespace, name) {
			continue
		}
		role := b.role.Kind + " " + b.role.Name
		if b.role.Kind == "Role" {
			role = "Role " + b.namespace + "/" + b.role.Name
		}
		rules, _ := r.resolver().GetRoleReferenceRules(context.Background(), b.role, b.namespace) // a missing role grants nothing
		for _, rule := range breakDown(rules) {
			used := slices.ContainsFunc(requests, func(a authorizer.AttributesRecord) bool {
				return (b.namespace == "" || b.namespace == a.Namespace) && rbacauthorizer.RuleAllows(a, &rule)
			})
			grants = append(grants, Grant{role, requestOf(rule, nil, b.namespace), used})
		}
	}
	return grants
}

// breakDown splits rules into rules with one verb, and one resource or path.
func breakDown(rules []rbacv1.PolicyRule) (all []rbacv1.PolicyRule) {
	for _, rule := range rules {
		all = append(all, validation.BreakdownRule(rule)...)
	}
	return all
}

// requestOf returns the request that a rule from breakDown allows. A subresource stays part of Resource.
func requestOf(rule rbacv1.PolicyRule, by user.Info, namespace string) authorizer.AttributesRecord {
	if len(rule.NonResourceURLs) > 0 {
		return authorizer.AttributesRecord{User: by, Verb: rule.Verbs[0], Path: rule.NonResourceURLs[0]}
	}
	a := authorizer.AttributesRecord{User: by, Verb: rule.Verbs[0], Namespace: namespace, ResourceRequest: true, APIGroup: rule.APIGroups[0], Resource: rule.Resources[0]}
	if len(rule.ResourceNames) > 0 {
		a.Name = rule.ResourceNames[0]
	}
	return a
}
