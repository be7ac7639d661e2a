package simulator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// rbacKinds are the kinds that given.rbac.manifests installs, with whether each is namespaced.
var rbacKinds = map[string]bool{"ServiceAccount": true, "Role": true, "RoleBinding": true, "ClusterRole": false, "ClusterRoleBinding": false}

// addRBAC installs the objects of given.rbac.manifests. Like an overlay of kustomize, it puts objects
// without a namespace into that of the ServiceAccount.
func (s *compiled) addRBAC() error {
	if !s.Given.RBAC.Enforced() {
		return nil
	}
	var all []scenario.Object
	for _, path := range s.Given.RBAC.Manifests {
		objects, err := objectsOf([]string{path.Text})
		if err != nil {
			return fmt.Errorf("%s: manifests: %w", path.Pos, err)
		}
		objects = slices.DeleteFunc(objects, func(o scenario.Object) bool {
			_, isRBAC := rbacKinds[fmt.Sprint(o.Content["kind"])]
			return !isRBAC
		})
		if len(objects) == 0 {
			return fmt.Errorf("%s: manifests: expected roles, bindings or ServiceAccounts in %s, found none", path.Pos, path.Text)
		}
		all = append(all, objects...)
	}
	namespace := ""
	for _, o := range all {
		if u := (unstructured.Unstructured{Object: o.Content}); u.GetKind() == "ServiceAccount" {
			namespace = cmp.Or(namespace, u.GetNamespace())
		}
	}
	for _, o := range all {
		if u := (unstructured.Unstructured{Object: o.Content}); rbacKinds[u.GetKind()] {
			u.SetNamespace(cmp.Or(u.GetNamespace(), namespace, "default"))
		} else {
			u.SetNamespace("")
		}
	}
	s.installed = append(s.installed, all...)
	return dryRunObjects(&scenario.Scenario{Given: scenario.Given{Objects: all}}, s.sim.resources)
}

// rbacOptions returns the API server's RBAC configuration, or nil if the scenario does not enforce RBAC.
func (s *compiled) rbacOptions() *apiserver.RBAC {
	r := s.Given.RBAC
	if !r.Enforced() {
		return nil
	}
	users := maps.Clone(r.Users)
	for _, c := range s.Controllers { // replicas share the ServiceAccount of their program
		if user := users[c.Program]; user != "" && users[c.Name] == "" && c.Tree == s.Tree() {
			users[c.Name] = user
		}
	}
	return &apiserver.RBAC{Users: users, Exempt: r.Exempt, Allowed: r.Allow, OwnerReferences: r.OwnerReferences != nil && *r.OwnerReferences}
}

// rbacAdvice reports the denials that the processes tolerated, and a configuration that applied to no
// request.
func (w *SimulatedCluster) rbacAdvice() (all []run.Advice) {
	server, simulated := w.API.(*apiserver.Server)
	if !simulated || !w.Scenario.Given.RBAC.Enforced() {
		return nil
	}
	if len(server.AuthorizedUsers()) == 0 {
		return []run.Advice{{Kind: run.UnusedRBAC}}
	}
	for _, d := range w.denials() {
		if d.Tolerated && !slices.Contains(w.Scenario.Given.RBAC.Tolerate, d.Permission) {
			all = append(all, run.Advice{Kind: run.ToleratedDenial, Subject: d.Permission.String(), Names: []string{d.Process}})
		}
	}
	return all
}
