package discover

import (
	"bytes"
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// commonKeyDomains are prefixes of label and annotation keys that are not addressed to an operator.
var commonKeyDomains = []string{"app.kubernetes.io", "kubernetes.io", "kubectl.kubernetes.io", "helm.sh", "meta.helm.sh", "argocd.argoproj.io"}

// builtinSamples returns the samples of an operator that has no CRDs: example objects of built-in
// kinds with a label or annotation whose domain appears in its code. crds describes their kinds.
func (repo *repository) builtinSamples() (all []Sample, definitions []Object) {
	marks := map[string]bool{}
	var found []Object
	for _, o := range repo.objects {
		if its := operatorKeys(o); len(its) > 0 && repo.locateObject(o).isExample() && !repo.locateObject(o).isInvalid() && builtinResource(o) != nil {
			found = append(found, o)
			for _, mark := range its {
				marks[mark] = false
			}
		}
	}
	if len(found) == 0 {
		return nil, nil
	}
	repo.findKeysInSource(marks)
	slices.SortStableFunc(found, func(a, b Object) int {
		return cmp.Or(cmp.Compare(repo.locateObject(a).rank(), repo.locateObject(b).rank()), cmp.Compare(specificity(a), specificity(b)))
	})
	for _, o := range found {
		asks := slices.ContainsFunc(operatorKeys(o), func(mark string) bool { return marks[mark] })
		if o = withSelector(o); !asks || validateBuiltin(o) != nil {
			continue
		}
		s := Sample{Object: o, Builtin: true, Related: append(repo.relatedObjects(o, nil), replicationSources(o)...)}
		s.setScope(nil)
		if i := slices.IndexFunc(definitions, func(d Object) bool { return definesKindOf(d, o) }); i < 0 {
			all, definitions = append(all, s), append(definitions, builtinCRD(o))
		} else if len(all[i].alternatives) < maxSamplesPerKind-1 {
			all[i].alternatives = append(all[i].alternatives, s)
		}
	}
	return all, definitions
}

// operatorKeys returns the label and annotation keys of an object that could be addressed to an
// operator.
func operatorKeys(o Object) (marks []string) {
	for _, some := range []map[string]string{o.GetAnnotations(), o.GetLabels()} {
		for name := range some {
			if domain, _, ok := strings.Cut(name, "/"); ok && !slices.Contains(commonKeyDomains, domain) {
				marks = append(marks, name)
			}
		}
	}
	return marks
}

var sourceReference = regexp.MustCompile(`^([a-z0-9-]+)/([a-z0-9.-]+)$`)

// replicationSources returns placeholders for the objects that a Secret or ConfigMap is to be
// copied from. They have the same kind, and an annotation names them as "namespace/name".
func replicationSources(o Object) (all []Object) {
	if o.Object["spec"] != nil {
		return nil
	}
	notes := o.GetAnnotations()
	for _, mark := range slices.Sorted(maps.Keys(notes)) {
		if named := sourceReference.FindStringSubmatch(notes[mark]); named != nil {
			all = append(all, placeholderObject(o.GetKind(), named[2], named[1], nil))
		}
	}
	return all
}

// findKeysInSource sets each key to true whose domain starts a string literal in the repository's
// Go code.
func (repo *repository) findKeysInSource(marks map[string]bool) {
	_ = walkFiles(repo.dir, func(file string) error { // Find has read the same files
		if !isGoSource(file) || repo.locate(file).isExample() {
			return nil
		}
		text, _ := os.ReadFile(filepath.Join(repo.dir, file))
		for mark, known := range marks {
			domain, _, _ := strings.Cut(mark, "/")
			marks[mark] = known || bytes.Contains(text, []byte(`"`+domain+`"`)) || bytes.Contains(text, []byte(`"`+domain+`/`))
		}
		return nil
	})
}

// withSelector gives a workload a selector for its pod template if it has none. Documentation often
// omits it.
func withSelector(o Object) Object {
	pods, found, _ := unstructured.NestedStringMap(o.Object, "spec", "template", "metadata", "labels")
	_, said, _ := unstructured.NestedMap(o.Object, "spec", "selector")
	if said || !found || o.GroupVersionKind().Group != "apps" {
		return o
	}
	o.Unstructured = *o.DeepCopy()
	_ = unstructured.SetNestedStringMap(o.Object, pods, "spec", "selector", "matchLabels") // cannot fail: spec is a map
	return o
}

// builtinCRD returns an object shaped like a CRD that has the names and scope of a built-in kind.
func builtinCRD(o Object) Object {
	kind, d := builtinResource(o), Object{}
	scope := "Cluster"
	if kind.Namespaced {
		scope = "Namespaced"
	}
	d.Object = map[string]any{"kind": crdKind, "spec": map[string]any{"group": kind.Group, "scope": scope, "names": map[string]any{"kind": kind.Kind}}}
	d.SetName(strings.TrimSuffix(kind.Plural+"."+kind.Group, "."))
	return d
}
