package kustomize

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// WithKustomizePatches returns the CRDs of other projects as the kustomizations beside their files build them. A
// project patches what controller-gen cannot express, so the file alone may reject valid objects. The conversion stays
// that of the file, because the other project's webhook does not run.
func WithKustomizePatches(crds []objects.RepositoryObject) (all []objects.RepositoryObject) {
	built := map[string][]objects.RepositoryObject{}
	for _, d := range crds {
		folder := kustomizationOf(d.From)
		if _, known := built[folder]; !known && folder != "" {
			built[folder], _, _ = Build(folder, ".") // a folder that cannot be built patches nothing
		}
		if i := slices.IndexFunc(built[folder], func(o objects.RepositoryObject) bool { return o.Ref() == d.Ref() }); i >= 0 {
			patched, spec := d, maps.Clone(jsonobj.Map(built[folder][i].Object, "spec"))
			delete(spec, "conversion")
			if conversion := jsonobj.Map(d.Object, "spec", "conversion"); conversion != nil {
				spec = jsonobj.WithKey(spec, "conversion", conversion)
			}
			if patched.Object = jsonobj.WithKey(built[folder][i].Object, "spec", spec); objects.IsValidCRD(patched) {
				d = patched
			}
		}
		all = append(all, d)
	}
	return all
}

// kustomizationOf returns the folder of a file or else the one above it, if that has a kustomization, as config/crd has
// for config/crd/bases. Otherwise it returns "".
func kustomizationOf(file string) string {
	for _, folder := range []string{filepath.Dir(file), filepath.Dir(filepath.Dir(file))} {
		for _, name := range konfig.RecognizedKustomizationFileNames() {
			if _, err := os.Stat(filepath.Join(folder, name)); err == nil {
				return folder
			}
		}
	}
	return ""
}

// WithPatchFiles returns the files of CRDs, and the manifests in the folders of their kustomizations. AddCRDFiles needs both.
func WithPatchFiles(files []string) []string {
	all, seen := slices.Clone(files), map[string]bool{"": true}
	for _, file := range files {
		folder := kustomizationOf(file)
		if seen[folder] {
			continue
		}
		seen[folder] = true
		_ = repofile.Walk(folder, func(name string) error { // what cannot be read patches nothing
			if repofile.IsManifest(name) || filepath.Base(name) == "Kustomization" {
				all = append(all, filepath.Join(folder, name))
			}
			return nil
		})
	}
	slices.Sort(all)
	return slices.Compact(all)
}
