package installations

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// plainInstallations returns the manifests for kubectl apply that have a workload, each with the
// other objects of its folder. fallbacks are those in examples and those that a script must fill
// in; they are used only if nothing else matches.
func (s installationSearch) plainInstallations() (own, fallbacks []*Installation) {
	byFile := map[string][]objects.RepositoryObject{}
	for _, object := range s.repo.Objects {
		byFile[object.From] = append(byFile[object.From], object)
	}
	for _, file := range slices.SortedFunc(maps.Keys(byFile), func(a, b string) int {
		// Prefer the file with most objects, then the shortest name: alternatives such as
		// install-v1beta1.yaml have longer names than the main install.yaml.
		return cmp.Or(cmp.Compare(len(byFile[b]), len(byFile[a])), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}) {
		w := workloads.Best(byFile[file], s.program)
		if w == nil {
			continue
		}
		i := &Installation{Source: file, Objects: withFolder(s.repo, w, s.repo.FolderManifests(file), byFile[file]), Workload: w, Plain: true}
		if s.repo.Locate(file).IsExample() || w.HasShellVariables() {
			fallbacks = append(fallbacks, i)
		} else {
			own = append(own, i)
		}
	}
	return own, fallbacks
}

// withFolder adds the built-in objects of the folder's other manifests, such as settings and other
// programs. It skips custom resources, which are samples, and files that run the same program,
// which are alternatives.
func withFolder(repo *locations.Contents, own *workloads.Workload, folder, all []objects.RepositoryObject) []objects.RepositoryObject {
	if slices.Contains(repo.Kustomizations, filepath.Dir(own.Object.From)) {
		return all // add nothing, because some of the folder's other files are patches
	}
	var alternatives []string
	for _, w := range workloads.In(folder) {
		if w.Container.Image == own.Container.Image || w.Deployment.Name == own.Deployment.Name {
			alternatives = append(alternatives, w.Object.From)
		}
	}
	for _, o := range folder {
		if !objects.Contains(all, &o) && objects.BuiltinResource(o) != nil && !slices.Contains(alternatives, o.From) {
			all = append(all, o)
		}
	}
	return all
}
