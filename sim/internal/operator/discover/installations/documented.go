package installations

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// scoreMargin is by how much a workload must match the program better than another one, for the two to count as
// the workloads of different programs. A smaller difference comes from a name prefix or another image name.
const scoreMargin = 300

// documentedInstallations returns the installations of the program that the README tells users to apply, in the
// README's order. An installation without roles does not count: it is a base, or an application for the operator.
func (s installationSearch) documentedInstallations() (all []*Installation) {
	instructions := manual{s.repo}.instructions()
	if len(instructions) == 0 {
		return nil
	}
	plain, _ := s.plainInstallations()
	kustomizations, charts := s.repo.WithoutExamples(s.repo.Kustomizations), s.repo.WithoutExamples(s.repo.Charts)
	at := func(path string) *Installation {
		switch {
		case slices.Contains(kustomizations, path):
			return s.kustomization(path)
		case slices.Contains(charts, path):
			chart, _ := s.chart(path)
			return chart
		}
		if i := slices.IndexFunc(plain, func(i *Installation) bool { return i.Path() == path || filepath.Dir(i.Path()) == path }); i >= 0 {
			return plain[i]
		}
		return nil
	}
	seen := map[string]bool{}
	for _, instruction := range instructions {
		for _, path := range slices.Concat(instruction.paths, s.chartsCalled(instruction.chart)) {
			if path = filepath.FromSlash(path); seen[path] {
				continue
			}
			seen[path] = true
			if i := at(path); i != nil && i.Workload.Score > 0 && objects.HasRoles(i.Objects) && !i.Workload.HasShellVariables() {
				i.Documented, all = true, append(all, i)
			}
		}
	}
	return all
}

// chartsCalled returns the folders of the charts that are published under a name.
func (s installationSearch) chartsCalled(name string) (folders []string) {
	if name == "" {
		return nil
	}
	for _, folder := range s.repo.Charts {
		if helm.ChartName(filepath.Join(s.repo.Dir, folder)) == name {
			folders = append(folders, folder)
		}
	}
	return folders
}

// preferDocumented returns the installation that the README names. usual is the installation that the repository's
// layout suggests, or nil. It is kept if the README names it too, or names only those of other programs.
func (s installationSearch) preferDocumented(usual *Installation) *Installation {
	documented := s.documentedInstallations()
	if usual != nil {
		usual.Documented = slices.ContainsFunc(documented, func(i *Installation) bool { return i.Path() == usual.Path() })
		documented = slices.DeleteFunc(documented, func(i *Installation) bool {
			return usual.Documented || i.Workload.Score+scoreMargin < usual.Workload.Score
		})
	}
	if len(documented) == 0 {
		return usual
	}
	return documented[0]
}
