package discover

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// findCRDs returns the CRDs of the operator's kinds, and messages for Operator.Missing. installed are the objects
// of the installation.
func (repo *repository) findCRDs(installed []RepositoryObject) (crds []RepositoryObject, missing []string) {
	valid, missing := repo.crds(installed)
	fromExamples, fromGoTypes := repo.uninstalledCRDs(valid)
	if len(fromGoTypes) > 0 {
		missing = append(missing, fmt.Sprintf("CRDs for %s: they are synthesized from the Go types, without a schema, so these objects are not validated. "+
			"As for all custom resources, requests must use JSON", kindNames(fromGoTypes)))
	}
	return slices.Concat(valid, fromExamples, fromGoTypes), missing
}

// crds returns the CRDs of the installation, and those elsewhere in the repository that the
// installation lacks. It skips kustomize patches, which look like CRDs but have no spec.names.
// rejected has a message for each CRD that the API server does not accept or does not serve.
func (repo *repository) crds(installed []RepositoryObject) (all []RepositoryObject, rejected []string) {
	problems := map[string]string{}
	for _, o := range append(slices.Clone(installed), repo.objects...) {
		names, _, _ := unstructured.NestedMap(o.Object, "spec", "names")
		same := func(other RepositoryObject) bool { return other.GetName() == o.GetName() || SameKind(o, other) }
		if o.GetKind() != crdKind || len(names) == 0 || slices.ContainsFunc(all, same) || repo.locateObject(o).isExample() {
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
	repo.addKustomizeLabels(all)
	slices.SortFunc(all, func(a, b RepositoryObject) int { return strings.Compare(a.GetName(), b.GetName()) })
	return all, slices.Sorted(maps.Values(problems))
}

// SameKind reports whether two CRDs define the same group and kind. An API server serves only the
// first.
func SameKind(a, b RepositoryObject) bool { return definedKind(a) == definedKind(b) }

// isValidCRD reports whether an object is a CRD that the API server accepts.
func isValidCRD(o RepositoryObject) bool {
	if o.GetKind() != crdKind {
		return false
	}
	_, err := crd.Define(o.Object)
	return err == nil
}

// exampleCRD returns the CRD that tests or examples have for an object's kind, as a slice of at
// most one.
func (repo *repository) exampleCRD(o RepositoryObject) []RepositoryObject {
	i := slices.IndexFunc(repo.objects, func(d RepositoryObject) bool {
		return definesKindOf(d, o) && !repo.locateObject(d).isProposal() && isValidCRD(d)
	})
	if i < 0 {
		return nil
	}
	return repo.objects[i : i+1]
}

// addKustomizeLabels gives CRDs that were read from files the labels that the kustomization of
// their folder adds. Some operators read a kind's capabilities from those labels.
func (repo *repository) addKustomizeLabels(crds []RepositoryObject) {
	built := map[string][]RepositoryObject{}
	for i, d := range crds {
		folder := path.Dir(filepath.ToSlash(d.From))
		if path.Base(folder) == "bases" {
			folder = path.Dir(folder)
		}
		if !isManifest(d.From) || !slices.Contains(repo.kustomizations, filepath.FromSlash(folder)) {
			continue
		}
		if _, known := built[folder]; !known {
			built[folder], _, _ = buildKustomization(repo.dir, folder) // a folder that cannot be built adds no labels
		}
		same := func(o RepositoryObject) bool { return o.GetKind() == crdKind && o.GetName() == d.GetName() }
		if at := slices.IndexFunc(built[folder], same); at >= 0 {
			meta, _, _ := unstructured.NestedMap(d.Object, "metadata") // a copy
			crds[i].Object = maps.Clone(d.Object)
			crds[i].Object["metadata"] = meta
			crds[i].SetLabels(built[folder][at].GetLabels())
		}
	}
}

const crdKind = "CustomResourceDefinition"

// countCRDs returns how many of the objects are CRDs.
func countCRDs(all []RepositoryObject) int {
	return len(filterObjects(all, func(o RepositoryObject) bool { return o.GetKind() == crdKind }))
}

// definesKindOf reports whether a CRD defines the kind of an object.
func definesKindOf(d, object RepositoryObject) bool {
	return specText(d, "names", "kind") == object.GetKind() && specText(d, "group") == groupKind(object).Group
}

// crdFor returns the CRD that defines the kind of an object, or false if there is none.
func crdFor(crds []RepositoryObject, o RepositoryObject) (RepositoryObject, bool) {
	return findCRD(crds, groupKind(o))
}

// kindNames returns the kinds that CRDs define, separated by commas.
func kindNames(crds []RepositoryObject) string {
	names := make([]string, 0, len(crds))
	for _, d := range crds {
		names = append(names, definedKind(d).Kind)
	}
	return strings.Join(names, ", ")
}

// findVersion returns the first version of a CRD that matches, or nil if there is none or it has no schema.
func findVersion(kind RepositoryObject, matches func(apiextensionsv1.CustomResourceDefinitionVersion) bool) *apiextensionsv1.CustomResourceDefinitionVersion {
	var d apiextensionsv1.CustomResourceDefinition
	if runtime.DefaultUnstructuredConverter.FromUnstructured(kind.Object, &d) != nil {
		return nil
	}
	i := slices.IndexFunc(d.Spec.Versions, matches)
	if i < 0 || d.Spec.Versions[i].Schema == nil || d.Spec.Versions[i].Schema.OpenAPIV3Schema == nil {
		return nil
	}
	return &d.Spec.Versions[i]
}

// SpecSchema returns the schema of spec in the sample's version of a CRD, or nil.
func SpecSchema(kind, sample RepositoryObject) *apiextensionsv1.JSONSchemaProps {
	version := findVersion(kind, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool {
		return definedKind(kind).Group+"/"+v.Name == sample.GetAPIVersion()
	})
	if version == nil {
		return nil
	}
	return new(version.Schema.OpenAPIV3Schema.Properties["spec"])
}

// AddCRDFiles adds the CRDs in files of other projects, with their kustomize patches, and returns the names of those that are new.
func (o *Operator) AddCRDFiles(files []string) (added []string) {
	var found []RepositoryObject
	isUnwanted := func(d RepositoryObject) bool { return d.GetKind() != crdKind || containsObject(o.CRDs, &d) }
	for _, file := range files {
		text, _ := readText(file) // the error is ignored: the caller has just read this file
		found = append(found, slices.DeleteFunc(concreteObjects(file, text), isUnwanted)...)
	}
	return addAcceptedCRDs(o, withKustomizePatches(found))
}

// AddCRDs adds CRDs such as CRDFromGoTypes returns, and returns the names of those that are new. It leaves out a CRD
// for a group of Kubernetes itself, and one that the API server would reject, because no scenario could run with it.
func (o *Operator) AddCRDs(contents []map[string]any) (added []string) {
	var all []RepositoryObject
	for _, content := range contents {
		d := RepositoryObject{Unstructured: unstructured.Unstructured{Object: content}}
		group := definedKind(d).Group
		if strings.HasSuffix(group, ".k8s.io") || strings.HasSuffix(group, ".kubernetes.io") {
			d.Unstructured = *d.DeepCopy()
			d.SetAnnotations(map[string]string{"api-approved.kubernetes.io": "unapproved, derived from Go types"})
		}
		if !isBuiltinGroup(group) {
			all = append(all, d)
		}
	}
	return addAcceptedCRDs(o, all)
}

// addAcceptedCRDs adds the CRDs that the API server accepts and that are not Absent, and returns the names of the new ones.
func addAcceptedCRDs(o *Operator, all []RepositoryObject) (added []string) {
	o.CRDs, added = appendCRDs(o.CRDs, slices.DeleteFunc(all, func(d RepositoryObject) bool {
		if slices.Contains(o.Absent, d.GetName()) {
			return true
		}
		_, err := crd.Define(d.Object)
		return err != nil
	}))
	return added
}

// appendCRDs appends the CRDs whose names are new to known, and also returns those names.
func appendCRDs(known, more []RepositoryObject) (all []RepositoryObject, added []string) {
	all = known
	for _, d := range more {
		if !slices.ContainsFunc(all, func(other RepositoryObject) bool { return other.GetName() == d.GetName() }) {
			all, added = append(all, d), append(added, d.GetName())
		}
	}
	return all, added
}

// CRDOf returns the CRD of a sample's kind. For a built-in kind it returns an equivalent object that
// holds only the names and the scope. The sample must come from this operator.
func (o *Operator) CRDOf(s *Sample) RepositoryObject {
	all := slices.Concat(o.CRDs, o.builtinCRDs)
	if s.RuntimeCRD != nil {
		all = append(all, *s.RuntimeCRD)
	}
	return all[slices.IndexFunc(all, func(d RepositoryObject) bool { return definesKindOf(d, s.RepositoryObject) })]
}

// uninstalledCRDs returns CRDs for the kinds that have samples but no installed CRD: only tests
// define them, an aggregated API server serves them, or the program creates the CRDs itself.
//
// fromExamples are CRDs found in tests or examples. fromGoTypes are synthesized from the Go types.
// If a group has no CRD at all, fromGoTypes covers all of its kinds, including those without a
// sample.
func (repo *repository) uninstalledCRDs(crds []RepositoryObject) (fromExamples, fromGoTypes []RepositoryObject) {
	sampled := map[apischema.GroupKind]bool{}
	groups := map[string]bool{}
	for _, o := range repo.objects {
		kind, at := groupKind(o), repo.locateObject(o)
		if sampled[kind] || !strings.Contains(kind.Group, ".") || !at.isExample() || at.isProposal() || isBuiltinGroup(kind.Group) || isServed(crds, o) {
			continue
		}
		sampled[kind], groups[kind.Group] = true, true
		fromExamples = append(fromExamples, repo.exampleCRD(o)...)
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		var defined []RepositoryObject // the group's CRDs, anywhere in the repository
		for _, o := range repo.objects {
			if hasGroup([]RepositoryObject{o}, group) && isValidCRD(o) {
				defined = append(defined, o)
			}
		}
		declared := goKinds(repo.dir, group)
		for _, resource := range slices.Sorted(maps.Keys(declared)) {
			kind := apischema.GroupKind{Group: group, Kind: declared[resource].kind}
			isDefined := slices.ContainsFunc(defined, func(d RepositoryObject) bool { return definedKind(d) == kind || d.GetName() == resource+"."+group })
			if isDefined || len(defined) > 0 && !sampled[kind] {
				continue
			}
			content := declared[resource].toCRD(apischema.GroupResource{Group: group, Resource: grantedPlural(roleRules(repo.objects), kind)})
			fromGoTypes = append(fromGoTypes, RepositoryObject{Unstructured: unstructured.Unstructured{Object: content}})
		}
	}
	repo.addKustomizeLabels(fromExamples)
	return fromExamples, fromGoTypes
}

// hasGroup reports whether an API group is built in or belongs to one of the CRDs.
func hasGroup(crds []RepositoryObject, group string) bool {
	return isBuiltinGroup(group) || slices.ContainsFunc(crds, func(d RepositoryObject) bool { return definedKind(d).Group == group })
}
