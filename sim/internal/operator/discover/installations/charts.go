package installations

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// chooseChart is like choose, but prefers any chart that installs the program. If there is none, missing has the
// problems of the charts.
func (s installationSearch) chooseChart(programDir string) (best *Installation, missing []string, err error) {
	charts, problems := s.chartInstallations()
	if named := slices.DeleteFunc(slices.Clone(charts), s.lacksSectionFor); len(named) > 0 {
		return s.orNamesake(best.orBest(named, s.program.Deployment), named), nil, nil
	}
	if best = s.orNamesake(best.orBest(charts, s.program.Deployment), charts); best == nil {
		best, _, err = s.choose(programDir)
		return best, problems, err
	}
	if documented := s.preferDocumented(best); documented.Chart != "" {
		best = documented
	}
	return best, nil, nil
}

// lacksSectionFor reports whether the user's values have no section with the name of an installation's chart.
func (s installationSearch) lacksSectionFor(i *Installation) bool {
	_, hasSection := s.values[helm.ChartName(filepath.Join(s.repo.Dir, i.Chart))].(map[string]any)
	return !hasSection
}

// chartInstallations returns the Helm charts that have a workload. problems are the messages about
// the other charts.
func (s installationSearch) chartInstallations() (all []*Installation, problems []string) {
	folders := s.repo.WithoutExamples(s.repo.Charts)
	slices.SortFunc(folders, repofile.CompareDepth)
	for _, folder := range slices.Compact(folders) {
		i, messages := s.chart(folder)
		if problems = append(problems, messages...); i != nil {
			all = append(all, i)
		}
	}
	return all, problems
}

// chart returns the installation of a Helm chart. If the chart has no workload, it returns messages that may say why.
func (s installationSearch) chart(folder string) (_ *Installation, problems []string) {
	r, set, err := helm.Render(s.repo.Dir, folder, s.values)
	if err != nil {
		return nil, []string{fmt.Sprintf("the objects of the chart %s, which cannot be rendered: %v", folder, err)}
	}
	w := workloads.Best(r.Objects, s.program)
	if w == nil {
		return nil, r.Missing
	}
	source := folder
	if set != "" {
		source += " with " + set + "=true"
	}
	return &Installation{Source: source, Objects: r.Objects, Workload: w, Missing: r.Missing, Chart: folder, Switched: set, Partial: r.Partial}, nil
}
