package discover

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// RBAC describes how generated scenarios enforce the roles of the installation.
type RBAC struct {
	// Exempt lists the operator's secondary processes (Operator.Companions) whose roles are not
	// enforced.
	Exempt []string
	// Allow lists the permissions that are granted in addition to the roles, as in given.rbac.allow.
	Allow []string
	// Broken are the BrokenBindings of all processes. A denial that one of them could explain is no finding.
	Broken []objects.RepositoryObject
}

// ServiceAccountOf returns the namespace and the name of a pod's ServiceAccount.
func ServiceAccountOf(pod agent.Pod) (namespace, name string) {
	return cmp.Or(pod.Namespace, "default"), cmp.Or(pod.ServiceAccount, "default")
}

// RBACProblems returns the reasons why a pod may have fewer permissions here than in a real
// installation. If there are none, a denied request shows a gap in the roles, unless one of the
// BrokenBindings was meant to allow it. Those are a problem only if the pod has no other binding.
func (o *Operator) RBACProblems(pod agent.Pod) []string {
	if o.Source == "" {
		return []string{"no installation was found"}
	}
	namespace, name := ServiceAccountOf(pod)
	problems := []string{"the installation has no roles"}
	if objects.HasRoles(o.Installed) {
		initial, user := o.InitialObjects(), serviceaccount.MakeUsername(namespace, name)
		problems = bindingProblems(initial, user)
		if broken := o.BrokenBindings(pod); len(broken) > 0 {
			rest := objects.Filter(initial, func(object objects.RepositoryObject) bool { return !objects.Contains(broken, &object) })
			if len(bindingProblems(rest, user)) == 0 {
				problems = nil
			}
		}
	}
	if len(problems) > 0 {
		if o.chart != nil {
			problems = append(problems, o.chart.roleSwitches(o.Installed)...)
		}
		return problems
	}
	var uninstalled []string
	if o.plain {
		uninstalled = uninstalledBindings(o.repo, o.manifests, o.Installed, name)
	}
	return slices.Concat(o.incomplete, uninstalled)
}

// BrokenBindings returns the bindings that look intended for a pod but grant it nothing, such as one whose role does
// not exist. A ClusterRoleBinding has no namespace.
func (o *Operator) BrokenBindings(pod agent.Pod) []objects.RepositoryObject {
	initial, user := o.InitialObjects(), serviceaccount.MakeUsername(ServiceAccountOf(pod))
	problems := bindingProblems(initial, user)
	return objects.Filter(initial, func(binding objects.RepositoryObject) bool {
		if len(problems) == 0 || !binding.IsRBAC() || binding.Object["roleRef"] == nil {
			return false
		}
		rest := objects.Filter(initial, func(other objects.RepositoryObject) bool { return other.Ref() != binding.Ref() })
		return len(bindingProblems(rest, user)) < len(problems)
	})
}

// bindingProblems loads the roles and bindings among the initial objects into an API server, and returns what is
// wrong with the bindings of a user.
func bindingProblems(initial []objects.RepositoryObject, user string) []string {
	server := apiserver.New(apiserver.Options{Cluster: true, RBAC: &apiserver.RBAC{}})
	for _, object := range initial {
		if !object.IsRBAC() && object.GetKind() != "ServiceAccount" {
			continue
		}
		if _, err := server.Load(object.Object); err != nil {
			return []string{fmt.Sprintf("the API server rejects the %s %s: %v", object.GetKind(), object.GetName(), err)}
		}
	}
	return server.BindingProblems(user)
}

// roleSwitches describes the values that make the installation's chart create more roles or bindings.
func (ic *installedChart) roleSwitches(installed []objects.RepositoryObject) (all []string) {
	count := func(all []objects.RepositoryObject) int {
		return len(objects.Filter(all, func(object objects.RepositoryObject) bool { return object.IsRBAC() }))
	}
	for _, value := range helm.Switches(filepath.Join(ic.dir, ic.folder), "rbac", "role", "serviceaccount") {
		if r, err := helm.RenderWith(ic.dir, ic.folder, ic.values, value); err == nil && count(r.Objects) > count(installed) {
			all = append(all, fmt.Sprintf("the chart %s creates some of its roles or bindings only with %s=true", ic.folder, value))
		}
	}
	return all
}

// uninstalledBindings describes a binding of the ServiceAccount that an installation of plain
// manifests lacks. Users may be told to apply its file too.
func uninstalledBindings(repo *locations.Contents, manifests, installed []objects.RepositoryObject, account string) []string {
	for _, object := range manifests {
		subjects, _, _ := unstructured.NestedSlice(object.Object, "subjects") // subjects is nil unless the object is a RoleBinding or ClusterRoleBinding
		names := slices.ContainsFunc(subjects, func(subject any) bool {
			s, _ := subject.(map[string]any)
			return s["kind"] == rbacv1.ServiceAccountKind && s["name"] == account
		})
		same := func(other objects.RepositoryObject) bool {
			return other.GetKind() == object.GetKind() && other.GetName() == object.GetName()
		}
		if names && object.IsRBAC() && !repo.Locate(object.From).IsExample() && !slices.ContainsFunc(installed, same) {
			return []string{fmt.Sprintf("the %s %s in %s also names the ServiceAccount, but is not part of the installation", object.GetKind(), object.GetName(), object.From)}
		}
	}
	return nil
}
