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
func (repo *repository) builtinSamples() (all []Sample, crds []Object) {
	keys := map[string]bool{}
	var found []Object
	for _, o := range repo.objects {
		if own := operatorKeys(o); len(own) > 0 && repo.locateObject(o).isExample() && !repo.locateObject(o).isInvalid() && builtinResource(o) != nil {
			found = append(found, o)
			for _, key := range own {
				keys[key] = false
			}
		}
	}
	if len(found) == 0 {
		return nil, nil
	}
	repo.findKeysInSource(keys)
	slices.SortStableFunc(found, func(a, b Object) int {
		return cmp.Or(cmp.Compare(repo.locateObject(a).rank(), repo.locateObject(b).rank()), cmp.Compare(specificity(a), specificity(b)))
	})
	for _, o := range found {
		addressed := slices.ContainsFunc(operatorKeys(o), func(key string) bool { return keys[key] })
		if o = withSelector(o); !addressed || validateBuiltin(o) != nil {
			continue
		}
		s := Sample{Object: o, Builtin: true, Related: append(repo.relatedObjects(o, nil), replicationSources(o)...)}
		s.setScope(nil)
		if i := slices.IndexFunc(crds, func(d Object) bool { return definesKindOf(d, o) }); i < 0 {
			all, crds = append(all, s), append(crds, builtinCRD(o))
		} else if len(all[i].alternatives) < maxSamplesPerKind-1 {
			all[i].alternatives = append(all[i].alternatives, s)
		}
	}
	return all, crds
}

// operatorKeys returns the label and annotation keys of an object that could be addressed to an
// operator.
func operatorKeys(o Object) (keys []string) {
	for _, some := range []map[string]string{o.GetAnnotations(), o.GetLabels()} {
		for name := range some {
			if domain, _, ok := strings.Cut(name, "/"); ok && !slices.Contains(commonKeyDomains, domain) {
				keys = append(keys, name)
			}
		}
	}
	return keys
}

var sourceReference = regexp.MustCompile(`^([a-z0-9-]+)/([a-z0-9.-]+)$`)

// replicationSources returns placeholders for the objects that a Secret or ConfigMap is to be
// copied from. They have the same kind, and an annotation names them as "namespace/name".
func replicationSources(o Object) (all []Object) {
	if o.Object["spec"] != nil {
		return nil
	}
	annotations := o.GetAnnotations()
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if named := sourceReference.FindStringSubmatch(annotations[key]); named != nil {
			all = append(all, placeholderObject(o.GetKind(), named[2], named[1], nil))
		}
	}
	return all
}

// findKeysInSource sets each key to true whose domain starts a string literal in the repository's
// Go code.
func (repo *repository) findKeysInSource(keys map[string]bool) {
	for _, file := range repo.goFiles {
		if repo.locate(file).isExample() {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(repo.dir, file)) // the scan has read this file
		for key, known := range keys {
			domain, _, _ := strings.Cut(key, "/")
			keys[key] = known || bytes.Contains(text, []byte(`"`+domain+`"`)) || bytes.Contains(text, []byte(`"`+domain+`/`))
		}
	}
}

// withSelector gives a workload a selector for its pod template if it has none. Documentation often
// omits it.
func withSelector(o Object) Object {
	pods, found, _ := unstructured.NestedStringMap(o.Object, "spec", "template", "metadata", "labels")
	_, hasSelector, _ := unstructured.NestedMap(o.Object, "spec", "selector")
	if hasSelector || !found || o.GroupVersionKind().Group != "apps" {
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
