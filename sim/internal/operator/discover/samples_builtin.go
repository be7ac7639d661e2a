package discover

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// commonKeyDomains are prefixes of label and annotation keys that are not addressed to an operator.
var commonKeyDomains = []string{"app.kubernetes.io", "kubernetes.io", "kubectl.kubernetes.io", "helm.sh", "meta.helm.sh", "argocd.argoproj.io"}

// builtinSamples returns the samples of an operator that has no CRDs: example objects of built-in
// kinds with a label or annotation whose domain appears in its code. crds describes their kinds.
func builtinSamples(repo *locations.Contents) (all []Sample, crds []objects.RepositoryObject) {
	keys := map[string]bool{}
	var found []objects.RepositoryObject
	for _, o := range repo.Objects {
		if own := operatorKeys(o); len(own) > 0 && repo.LocateObject(o).IsExample() && !repo.LocateObject(o).IsInvalid() && objects.BuiltinResource(o) != nil {
			found = append(found, o)
			for _, key := range own {
				keys[key] = false
			}
		}
	}
	if len(found) == 0 {
		return nil, nil
	}
	findKeysInSource(repo, keys)
	slices.SortStableFunc(found, func(a, b objects.RepositoryObject) int {
		return cmp.Or(cmp.Compare(repo.LocateObject(a).Rank(), repo.LocateObject(b).Rank()), cmp.Compare(locations.Specificity(a), locations.Specificity(b)))
	})
	for _, o := range found {
		addressed := slices.ContainsFunc(operatorKeys(o), func(key string) bool { return keys[key] })
		if !addressed || objects.ValidateBuiltin(o) != nil {
			continue
		}
		s := Sample{RepositoryObject: o, Builtin: true, Related: relatedObjects(repo, o, nil)}
		s.setScope(nil)
		if i := slices.IndexFunc(crds, func(d objects.RepositoryObject) bool { return objects.DefinesKindOf(d, o) }); i < 0 {
			all, crds = append(all, s), append(crds, builtinCRD(o))
		} else if len(all[i].alternatives) < maxSamplesPerKind-1 {
			all[i].alternatives = append(all[i].alternatives, s)
		}
	}
	return all, crds
}

// operatorKeys returns the label and annotation keys of an object that could be addressed to an
// operator.
func operatorKeys(o objects.RepositoryObject) (keys []string) {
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
func findKeysInSource(repo *locations.Contents, keys map[string]bool) {
	for _, file := range repo.GoFiles {
		if repo.Locate(file).IsExample() {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(repo.Dir, file)) // the scan has read this file
		for key, known := range keys {
			domain, _, _ := strings.Cut(key, "/")
			keys[key] = known || bytes.Contains(text, []byte(`"`+domain+`"`)) || bytes.Contains(text, []byte(`"`+domain+`/`))
		}
	}
}

// builtinCRD returns an object shaped like a CRD that has the names and scope of a built-in kind.
func builtinCRD(o objects.RepositoryObject) objects.RepositoryObject {
	kind, d := objects.BuiltinResource(o), objects.RepositoryObject{}
	scope := "Cluster"
	if kind.Namespaced {
		scope = "Namespaced"
	}
	d.Object = map[string]any{"kind": objects.CRDKind, "spec": map[string]any{"group": kind.Group, "scope": scope, "names": map[string]any{"kind": kind.Kind}}}
	d.SetName(strings.TrimSuffix(kind.Plural+"."+kind.Group, "."))
	return d
}
