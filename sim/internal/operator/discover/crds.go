package discover

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// findCRDs returns the CRDs of the operator's kinds, and messages for Operator.Missing. installed are the objects
// of the installation.
func findCRDs(repo *locations.Contents, installed []objects.RepositoryObject) (crds []objects.RepositoryObject, missing []string) {
	valid, missing := validCRDs(repo, installed)
	fromExamples, fromGoTypes := uninstalledCRDs(repo, valid)
	if len(fromGoTypes) > 0 {
		missing = append(missing, fmt.Sprintf("CRDs for %s: they are synthesized from the Go types, without a schema, so these objects are not validated. "+
			"As for all custom resources, requests must use JSON", kindNames(fromGoTypes)))
	}
	return slices.Concat(valid, fromExamples, fromGoTypes), missing
}

// validCRDs returns the CRDs of the installation, and those elsewhere in the repository that the
// installation lacks. It skips kustomize patches, which look like CRDs but have no spec.names.
// rejected has a message for each CRD that the API server does not accept or does not serve.
func validCRDs(repo *locations.Contents, installed []objects.RepositoryObject) (all []objects.RepositoryObject, rejected []string) {
	problems := map[string]string{}
	for _, o := range append(slices.Clone(installed), repo.Objects...) {
		names, _, _ := unstructured.NestedMap(o.Object, "spec", "names")
		same := func(other objects.RepositoryObject) bool {
			return other.GetName() == o.GetName() || objects.SameKind(o, other)
		}
		if o.GetKind() != objects.CRDKind || len(names) == 0 || slices.ContainsFunc(all, same) || repo.LocateObject(o).IsExample() {
			continue
		}
		frozen.Freeze(o.Object) // crd.Define hashes the CRD for every object that is validated
		defined, err := crd.Define(o.Object)
		if err != nil {
			problems[o.GetName()] = cmp.Or(problems[o.GetName()], fmt.Sprintf("the CRD %s, which the API server rejects: %v", o.GetName(), err))
			continue
		}
		if defined.Unserved {
			problems[o.GetName()] = cmp.Or(problems[o.GetName()], fmt.Sprintf("the CRD %s, which serves no version", o.GetName()))
			continue
		}
		delete(problems, o.GetName())
		all = append(all, o)
	}
	addKustomizeLabels(repo, all)
	slices.SortFunc(all, func(a, b objects.RepositoryObject) int { return strings.Compare(a.GetName(), b.GetName()) })
	return all, slices.Sorted(maps.Values(problems))
}

// exampleCRD returns the CRD that tests or examples have for an object's kind, as a slice of at
// most one.
func exampleCRD(repo *locations.Contents, o objects.RepositoryObject) []objects.RepositoryObject {
	i := slices.IndexFunc(repo.Objects, func(d objects.RepositoryObject) bool {
		return objects.DefinesKindOf(d, o) && !repo.LocateObject(d).IsProposal() && objects.IsValidCRD(d)
	})
	if i < 0 {
		return nil
	}
	return repo.Objects[i : i+1]
}

// addKustomizeLabels gives CRDs that were read from files the labels that the kustomization of
// their folder adds. Some operators read a kind's capabilities from those labels.
func addKustomizeLabels(repo *locations.Contents, crds []objects.RepositoryObject) {
	built := map[string][]objects.RepositoryObject{}
	for i, d := range crds {
		folder := path.Dir(filepath.ToSlash(d.From))
		if path.Base(folder) == "bases" {
			folder = path.Dir(folder)
		}
		if !repofile.IsManifest(d.From) || !slices.Contains(repo.Kustomizations, filepath.FromSlash(folder)) {
			continue
		}
		if _, known := built[folder]; !known {
			built[folder], _, _ = kustomize.Build(repo.Dir, folder) // a folder that cannot be built adds no labels
		}
		same := func(o objects.RepositoryObject) bool {
			return o.GetKind() == objects.CRDKind && o.GetName() == d.GetName()
		}
		if at := slices.IndexFunc(built[folder], same); at >= 0 {
			meta, _, _ := unstructured.NestedMap(d.Object, "metadata") // a copy
			crds[i].Object = maps.Clone(d.Object)
			crds[i].Object["metadata"] = meta
			crds[i].SetLabels(built[folder][at].GetLabels())
		}
	}
}

// kindNames returns the kinds that CRDs define, separated by commas.
func kindNames(crds []objects.RepositoryObject) string {
	names := make([]string, 0, len(crds))
	for _, d := range crds {
		names = append(names, objects.DefinedKind(d).Kind)
	}
	return strings.Join(names, ", ")
}

// AddCRDFiles adds the CRDs in files of other projects, with their kustomize patches, and returns the names of those that are new.
func (o *Operator) AddCRDFiles(files []string) (added []string) {
	var found []objects.RepositoryObject
	isUnwanted := func(d objects.RepositoryObject) bool {
		return d.GetKind() != objects.CRDKind || objects.Contains(o.CRDs, &d)
	}
	for _, file := range files {
		text, _ := repofile.Read(file) // the error is ignored: the caller has just read this file
		found = append(found, slices.DeleteFunc(objects.ParseConcrete(file, text), isUnwanted)...)
	}
	return addAcceptedCRDs(o, kustomize.WithKustomizePatches(found))
}

// AddCRDs adds CRDs such as CRDFromGoTypes returns, and returns the names of those that are new. It leaves out a CRD
// for a group of Kubernetes itself, and one that the API server would reject, because no scenario could run with it.
func (o *Operator) AddCRDs(contents []map[string]any) (added []string) {
	var all []objects.RepositoryObject
	for _, content := range contents {
		d := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: content}}
		group := objects.DefinedKind(d).Group
		if strings.HasSuffix(group, ".k8s.io") || strings.HasSuffix(group, ".kubernetes.io") {
			d.Unstructured = *d.DeepCopy()
			d.SetAnnotations(map[string]string{"api-approved.kubernetes.io": "unapproved, derived from Go types"})
		}
		if !objects.IsBuiltinGroup(group) {
			all = append(all, d)
		}
	}
	return addAcceptedCRDs(o, all)
}

// addAcceptedCRDs adds the CRDs that the API server accepts and that are not Absent, and returns the names of the new ones.
func addAcceptedCRDs(o *Operator, all []objects.RepositoryObject) (added []string) {
	o.CRDs, added = appendCRDs(o.CRDs, slices.DeleteFunc(all, func(d objects.RepositoryObject) bool {
		if slices.Contains(o.Absent, d.GetName()) {
			return true
		}
		_, err := crd.Define(d.Object)
		return err != nil
	}))
	return added
}

// appendCRDs appends the CRDs whose names are new to known, and also returns those names.
func appendCRDs(known, more []objects.RepositoryObject) (all []objects.RepositoryObject, added []string) {
	all = known
	for _, d := range more {
		if !slices.ContainsFunc(all, func(other objects.RepositoryObject) bool { return other.GetName() == d.GetName() }) {
			all, added = append(all, d), append(added, d.GetName())
		}
	}
	return all, added
}

// CRDOf returns the CRD of a sample's kind. For a built-in kind it returns an equivalent object that
// holds only the names and the scope. The sample must come from this operator.
func (o *Operator) CRDOf(s *Sample) objects.RepositoryObject {
	all := slices.Concat(o.CRDs, o.builtinCRDs)
	if s.RuntimeCRD != nil {
		all = append(all, *s.RuntimeCRD)
	}
	return all[slices.IndexFunc(all, func(d objects.RepositoryObject) bool { return objects.DefinesKindOf(d, s.RepositoryObject) })]
}

// uninstalledCRDs returns CRDs for the kinds that have samples but no installed CRD: only tests
// define them, an aggregated API server serves them, or the program creates the CRDs itself.
//
// fromExamples are CRDs found in tests or examples. fromGoTypes are synthesized from the Go types.
// If a group has no CRD at all, fromGoTypes covers all of its kinds, including those without a
// sample.
func uninstalledCRDs(repo *locations.Contents, crds []objects.RepositoryObject) (fromExamples, fromGoTypes []objects.RepositoryObject) {
	sampled := map[apischema.GroupKind]bool{}
	groups := map[string]bool{}
	for _, o := range repo.Objects {
		kind, at := objects.GroupKind(o), repo.LocateObject(o)
		if sampled[kind] || !strings.Contains(kind.Group, ".") || !at.IsExample() || at.IsProposal() || objects.IsBuiltinGroup(kind.Group) || objects.IsServed(crds, o) {
			continue
		}
		sampled[kind], groups[kind.Group] = true, true
		fromExamples = append(fromExamples, exampleCRD(repo, o)...)
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		var defined []objects.RepositoryObject // the group's CRDs, anywhere in the repository
		for _, o := range repo.Objects {
			if hasGroup([]objects.RepositoryObject{o}, group) && objects.IsValidCRD(o) {
				defined = append(defined, o)
			}
		}
		declared := gocode.KindsOf(repo.Dir, group)
		for _, resource := range slices.Sorted(maps.Keys(declared)) {
			kind := apischema.GroupKind{Group: group, Kind: declared[resource].Kind}
			isDefined := slices.ContainsFunc(defined, func(d objects.RepositoryObject) bool {
				return objects.DefinedKind(d) == kind || d.GetName() == resource+"."+group
			})
			if isDefined || len(defined) > 0 && !sampled[kind] {
				continue
			}
			content := declared[resource].ToCRD(apischema.GroupResource{Group: group, Resource: grantedPlural(objects.RoleRules(repo.Objects), kind)})
			fromGoTypes = append(fromGoTypes, objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: content}})
		}
	}
	addKustomizeLabels(repo, fromExamples)
	return fromExamples, fromGoTypes
}

// hasGroup reports whether an API group is built in or belongs to one of the CRDs.
func hasGroup(crds []objects.RepositoryObject, group string) bool {
	return objects.IsBuiltinGroup(group) || slices.ContainsFunc(crds, func(d objects.RepositoryObject) bool { return objects.DefinedKind(d).Group == group })
}

// grantedPlural returns the resource name that the rules use for a kind, or else its Plural.
func grantedPlural(rules []rbacv1.PolicyRule, kind apischema.GroupKind) string {
	for _, name := range gocode.ResourceNames(kind.Kind) {
		if slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool {
			return slices.Contains(r.APIGroups, kind.Group) && slices.Contains(r.Resources, name)
		}) {
			return name
		}
	}
	return gocode.Plural(kind.Kind)
}
