package discover

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// commonKeyDomains are prefixes of label and annotation keys that are not addressed to an operator.
var commonKeyDomains = []string{"app.kubernetes.io", "kubernetes.io", "kubectl.kubernetes.io", "helm.sh", "meta.helm.sh", "argocd.argoproj.io"}

// builtinSamples returns the samples of an operator that has no CRDs: example objects of built-in
// kinds with a label or annotation whose domain appears in its code. crds describes their kinds.
func (repo *repository) builtinSamples() (all []Sample, crds []RepositoryObject) {
	keys := map[string]bool{}
	var found []RepositoryObject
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
	slices.SortStableFunc(found, func(a, b RepositoryObject) int {
		return cmp.Or(cmp.Compare(repo.locateObject(a).rank(), repo.locateObject(b).rank()), cmp.Compare(specificity(a), specificity(b)))
	})
	for _, o := range found {
		addressed := slices.ContainsFunc(operatorKeys(o), func(key string) bool { return keys[key] })
		if !addressed || validateBuiltin(o) != nil {
			continue
		}
		s := Sample{RepositoryObject: o, Builtin: true, Related: repo.relatedObjects(o, nil)}
		s.setScope(nil)
		if i := slices.IndexFunc(crds, func(d RepositoryObject) bool { return definesKindOf(d, o) }); i < 0 {
			all, crds = append(all, s), append(crds, builtinCRD(o))
		} else if len(all[i].alternatives) < maxSamplesPerKind-1 {
			all[i].alternatives = append(all[i].alternatives, s)
		}
	}
	return all, crds
}

// operatorKeys returns the label and annotation keys of an object that could be addressed to an
// operator.
func operatorKeys(o RepositoryObject) (keys []string) {
	for _, some := range []map[string]string{o.GetAnnotations(), o.GetLabels()} {
		for name := range some {
			if domain, _, ok := strings.Cut(name, "/"); ok && !slices.Contains(commonKeyDomains, domain) {
				keys = append(keys, name)
			}
		}
	}
	return keys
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

// builtinCRD returns an object shaped like a CRD that has the names and scope of a built-in kind.
func builtinCRD(o RepositoryObject) RepositoryObject {
	kind, d := builtinResource(o), RepositoryObject{}
	scope := "Cluster"
	if kind.Namespaced {
		scope = "Namespaced"
	}
	d.Object = map[string]any{"kind": crdKind, "spec": map[string]any{"group": kind.Group, "scope": scope, "names": map[string]any{"kind": kind.Kind}}}
	d.SetName(strings.TrimSuffix(kind.Plural+"."+kind.Group, "."))
	return d
}
