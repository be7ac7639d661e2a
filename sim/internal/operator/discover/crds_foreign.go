package discover

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// separateForeignCRDs tells the operator's own kinds from those of other projects, whose CRDs a repository keeps for
// its tests. Only own kinds get samples. served has the own CRDs too, and lacks the CRDs in examples that the
// operator has no permission to use. installed are the objects of the installation.
func separateForeignCRDs(repo *locations.Contents, crds, installed []objects.RepositoryObject) (own, served []objects.RepositoryObject) {
	rules := objects.RoleRules(slices.Concat(installed, slices.DeleteFunc(slices.Clone(repo.Objects), func(o objects.RepositoryObject) bool {
		return !o.IsRBAC() || repo.LocateObject(o).IsExample()
	})))
	ownGroups := map[string]bool{}
	for _, d := range crds {
		group := objects.DefinedKind(d).Group
		if _, known := ownGroups[group]; !known {
			ownGroups[group] = hasGroup(installed, group) || writesStatus(rules, group) || len(gocode.KindsOf(repo.Dir, group)) > 0
		}
	}
	hasOwn := slices.ContainsFunc(crds, func(d objects.RepositoryObject) bool { return ownGroups[objects.DefinedKind(d).Group] })
	for _, d := range crds {
		group, isExample := objects.DefinedKind(d).Group, repo.LocateObject(d).IsExample()
		granted := slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool {
			return slices.Contains(r.APIGroups, group) || slices.Contains(r.APIGroups, rbacv1.APIGroupAll)
		})
		switch {
		case ownGroups[group], len(rules) == 0, !hasOwn && (granted || !isExample): // in the last two cases, nothing speaks against it
			own, served = append(own, d), append(served, d)
		case granted || !isExample:
			served = append(served, d)
		}
	}
	return own, served
}

// writesStatus reports whether some rules allow what only the controller of an API group does: to write the status of
// its objects.
func writesStatus(rules []rbacv1.PolicyRule, group string) bool {
	return slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool {
		return slices.Contains(r.APIGroups, group) &&
			slices.ContainsFunc(r.Resources, func(name string) bool { return name == rbacv1.ResourceAll || strings.HasSuffix(name, "/status") }) &&
			slices.ContainsFunc(r.Verbs, func(verb string) bool { return verb == rbacv1.VerbAll || verb == "update" || verb == "patch" })
	})
}

// GrantedResources returns the resources of an API group that the roles of the installation name.
func GrantedResources(o *Operator, group string) (all []string) {
	for _, rule := range objects.RoleRules(o.Installed) {
		for _, name := range rule.Resources {
			if slices.Contains(rule.APIGroups, group) && name != rbacv1.ResourceAll && !strings.Contains(name, "/") && !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	return all
}
