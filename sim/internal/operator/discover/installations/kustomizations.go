package installations

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// installFolders are the folders from which projects are usually installed, in order of preference.
var installFolders = []string{"config/default", "config/manager", "config/operator", "manifests/cluster-install", "deploy", "manifests", "config"}

// maxKustomizations is how many kustomizations are built, at most, to find the operator.
const maxKustomizations = 40

// kustomizeProblems are the messages about kustomizations that yielded no Deployment.
type kustomizeProblems struct {
	usual []string // messages about installFolders; always reported
	other []string // messages about other folders; reported only if nothing else installs the operator
}

// kustomizeInstallation returns the kustomization that installs the most CRDs, among those that
// install a workload: some projects have a folder for each component and one for all. kubebuilder's
// config/default ends the search.
func (s installationSearch) kustomizeInstallation() (best *Installation, problems kustomizeProblems) {
	place := func(folder string) int {
		if slices.Contains(repofile.Words(folder), "base") { // try a base last: it is incomplete without an overlay
			return len(installFolders) + 2
		}
		return cmp.Or(slices.Index(installFolders, folder)+1, len(installFolders)+1)
	}
	folders := s.repo.WithoutExamples(s.repo.Kustomizations)
	slices.SortFunc(folders, func(a, b string) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), repofile.CompareDepth(a, b))
	})
	most := -1
	for _, folder := range folders[:min(len(folders), maxKustomizations)] {
		all, omitted, err := kustomize.Build(s.repo.Dir, folder)
		kinds, w := objects.CountCRDs(all), workloads.Best(all, s.program)
		switch {
		case w == nil && place(folder) > len(installFolders):
			problems.other = append(problems.other, omitted...)
		case w == nil:
			problems.usual = append(problems.usual, omitted...)
			if err != nil {
				problems.usual = append(problems.usual, fmt.Sprintf("%s, which kustomize cannot build: %v", folder, err))
			}
		// If folders tie, as when each program has its own, prefer the one whose workload best
		// matches the program's name.
		case kinds > most || kinds == most && place(folder) == place(best.Source) && w.Score > best.Workload.Score:
			best, most = &Installation{Source: folder, Objects: all, Workload: w, Missing: omitted, Partial: len(omitted) > 0}, kinds
		}
		if best != nil && folder == installFolders[0] {
			break
		}
	}
	return best, problems
}

// kustomization returns the installation of a folder, or nil if it has no workload.
func (s installationSearch) kustomization(folder string) *Installation {
	objects, omitted, _ := kustomize.Build(s.repo.Dir, folder) // a folder that cannot be built has no objects
	w := workloads.Best(objects, s.program)
	if w == nil {
		return nil
	}
	return &Installation{Source: folder, Objects: objects, Workload: w, Missing: omitted, Partial: len(omitted) > 0}
}
