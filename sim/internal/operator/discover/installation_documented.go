package discover

import (
	"path/filepath"
	"slices"
)

// scoreMargin is by how much a workload must match the program better than another one, for the two to count as
// the workloads of different programs. A smaller difference comes from a name prefix or another image name.
const scoreMargin = 300

// documentedInstallations returns the installations of the program that the README tells users to apply, in the
// README's order. An installation without roles does not count: it is a base, or an application for the operator.
func (s installationSearch) documentedInstallations() (all []*installation) {
	instructions := manual{s.repo}.instructions()
	if len(instructions) == 0 {
		return nil
	}
	plain, _ := s.plainInstallations()
	kustomizations, charts := s.repo.withoutExamples(s.repo.kustomizations), s.repo.withoutExamples(s.repo.charts)
	at := func(path string) *installation {
		switch {
		case slices.Contains(kustomizations, path):
			return s.kustomization(path)
		case slices.Contains(charts, path):
			chart, _ := s.chart(path)
			return chart
		}
		if i := slices.IndexFunc(plain, func(i *installation) bool { return i.path() == path || filepath.Dir(i.path()) == path }); i >= 0 {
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
			if i := at(path); i != nil && i.workload.score > 0 && hasRoles(i.objects) && !i.workload.hasShellVariables() {
				i.documented, all = true, append(all, i)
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
	for _, folder := range s.repo.charts {
		if c, err := loadChart(filepath.Join(s.repo.dir, folder)); err == nil && c.Name() == name {
			folders = append(folders, folder)
		}
	}
	return folders
}

// preferDocumented returns the installation that the README names. usual is the installation that the repository's
// layout suggests, or nil. It is kept if the README names it too, or names only those of other programs.
func (s installationSearch) preferDocumented(usual *installation) *installation {
	documented := s.documentedInstallations()
	if usual != nil {
		usual.documented = slices.ContainsFunc(documented, func(i *installation) bool { return i.path() == usual.path() })
		documented = slices.DeleteFunc(documented, func(i *installation) bool {
			return usual.documented || i.workload.score+scoreMargin < usual.workload.score
		})
	}
	if len(documented) == 0 {
		return usual
	}
	return documented[0]
}

func hasRoles(objects []RepositoryObject) bool {
	return slices.ContainsFunc(objects, func(object RepositoryObject) bool { return object.IsRBAC() })
}
