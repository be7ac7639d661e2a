package installations

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// An Installation is what one kustomization, chart, manifest or OLM bundle of the repository installs.
type Installation struct {
	Source   string
	Objects  []objects.RepositoryObject
	Workload *workloads.Workload // the container that runs the program
	Missing  []string            // messages about what is missing
	Chart    string              // the folder of the Helm chart; empty for other installations
	Switched string              // the chart value that was set to true to get the CRDs, or ""
	Plain    bool                // the installation consists of plain manifests
	Partial  bool                // some parts of the installation could not be read
	// Documented reports that the README tells users to apply the installation.
	Documented bool
}

// An installationSearch finds the kustomizations, charts and manifests of a repository that install one program.
type installationSearch struct {
	repo    *locations.Contents
	program *workloads.ProgramNames
	values  map[string]any // see InstallationChoice.Values
}

// choose returns the most likely installation of the program in the folder programDir, or nil, and messages about
// what is missing. What the README names comes first. Otherwise kustomizations are chosen by their folder, and
// charts and plain manifests by how well their workload matches the program. OLM bundles and examples come last.
func (s installationSearch) choose(programDir string) (best *Installation, missing []string, _ error) {
	best, problems := s.kustomizeInstallation()
	if best != nil && best.Workload.Score > 0 {
		return s.preferDocumented(best), problems.usual, nil
	}
	deployment := s.program.Deployment
	charts, chartProblems := s.chartInstallations()
	own, fallbacks := s.plainInstallations()
	bundles := s.bundleInstallations()
	best = best.orBest(append(own, charts...), deployment).orBest(bundles, deployment).orBest(fallbacks, deployment)
	best = s.preferDocumented(s.orNamesake(best, slices.Concat(own, charts, bundles, fallbacks)))
	switch {
	case best != nil:
		return best, problems.usual, nil
	case deployment != "":
		return nil, nil, fmt.Errorf("--deployment: expected the name of a Deployment or StatefulSet that the repository installs, found %q; it installs: %s", deployment, s.program.SkippedNames())
	}
	missing = slices.Concat(problems.usual, problems.other, chartProblems, s.repo.WorkloadErrors)
	return nil, append(missing, fmt.Sprintf("a Deployment that runs %s: the program starts without arguments. Select a Deployment with --deployment, or pass arguments after \"--\"", programDir)), nil
}

// An InstallationChoice is what the user has said about the installation. Any field may be empty.
type InstallationChoice struct {
	// Path is the folder or file that installs the program, and Deployment the name of its workload.
	Path, Deployment string
	// Values are merged over those of a Helm chart. They make any other installation an error.
	Values map[string]any
}

// All returns every kustomization, manifest, chart and OLM bundle outside the examples that has a workload.
// Charts get the given values.
func All(repo *locations.Contents, program string, values map[string]any) []*Installation {
	return installationSearch{repo: repo, program: workloads.NamesOf(repo.Dir, program), values: values}.installations()
}

// Choose returns the installation of the program in a folder that the user has chosen, or else the most
// likely one, or nil. missing has messages about what was not found.
func Choose(repo *locations.Contents, program string, choice InstallationChoice) (chosen *Installation, missing []string, err error) {
	search := installationSearch{repo: repo, program: workloads.NamesOf(repo.Dir, program), values: choice.Values}
	search.program.Deployment = choice.Deployment
	switch {
	case choice.Path != "":
		chosen, err = search.installationAt(filepath.Clean(choice.Path))
		if err == nil {
			chosen = search.orNamesake(chosen, []*Installation{chosen})
		}
	case len(choice.Values) > 0:
		chosen, missing, err = search.chooseChart(program)
	default:
		return search.choose(program)
	}
	switch {
	case err != nil || len(choice.Values) == 0 || chosen != nil && chosen.Chart != "":
		return chosen, missing, err
	case chosen != nil:
		err = fmt.Errorf("%w: %s", ErrNoChart, chosen.Path())
	default:
		err = fmt.Errorf("%w: none was found", ErrNoChart)
	}
	if len(missing) > 0 {
		err = fmt.Errorf("%w; missing %s", err, missing[0])
	}
	return nil, nil, err
}

// ErrNoChart is the error if the user has set values, and the installation is no Helm chart.
var ErrNoChart = errors.New("the installation is not a Helm chart")

// DropSamples removes the custom resources that an installation contains only as examples. A kustomization for an
// operator catalog, for example, includes the folder of samples. Such objects would be reconciled in every run.
// Kustomize may have added a prefix to their names. What a chart creates with its default values is meant to exist.
func DropSamples(repo *locations.Contents, i *Installation) {
	if i.Chart != "" {
		return
	}
	i.Objects = objects.Filter(i.Objects, func(o objects.RepositoryObject) bool {
		return o.GetKind() == objects.CRDKind || objects.BuiltinResource(o) != nil || !slices.ContainsFunc(repo.Objects, func(sample objects.RepositoryObject) bool {
			return sample.GetKind() == o.GetKind() && strings.Contains(o.GetName(), sample.GetName()) && sample.From != o.From &&
				repofile.IsManifest(sample.From) && repo.LocateObject(sample).Has("sample", "samples", "example", "examples") &&
				reflect.DeepEqual(sample.Object["spec"], o.Object["spec"])
		})
	})
}

// orBest returns installation i if its workload appears to run the operator's program. Otherwise it returns the
// best match among i and the others. If the user has named a deployment, even a poor match counts. i may be nil.
func (i *Installation) orBest(others []*Installation, deployment string) *Installation {
	if i != nil && i.Workload.Score > 0 {
		return i
	}
	for _, other := range others {
		if score := other.Workload.Score; (score > 0 || deployment != "") && (i == nil || score > i.Workload.Score) {
			i = other
		}
	}
	return i
}

// Path returns the folder or file of an installation.
func (i *Installation) Path() string {
	if i.Plain {
		return i.Workload.Object.From
	}
	return cmp.Or(i.Chart, i.Source)
}

// installations implements All.
func (s installationSearch) installations() (all []*Installation) {
	folders := s.repo.WithoutExamples(s.repo.Kustomizations)
	slices.SortFunc(folders, repofile.CompareDepth)
	for _, folder := range folders[:min(len(folders), maxKustomizations)] {
		if i := s.kustomization(folder); i != nil {
			all = append(all, i)
		}
	}
	charts, _ := s.chartInstallations()
	plain, _ := s.plainInstallations()
	return slices.Concat(all, plain, charts, s.bundleInstallations())
}

// installationAt returns the installation in a folder or file, which may be an example.
func (s installationSearch) installationAt(path string) (*Installation, error) {
	if slices.Contains(s.repo.Kustomizations, path) {
		if i := s.kustomization(path); i != nil {
			return i, nil
		}
	}
	own, fallbacks := s.plainInstallations()
	charts, _ := s.chartInstallations()
	for _, i := range slices.Concat(own, fallbacks, charts) {
		if i.Path() == path {
			return i, nil
		}
	}
	if i := s.bundleAt(path); i != nil {
		return i, nil
	}
	var paths []string
	for _, i := range s.installations() {
		paths = append(paths, i.Path())
	}
	return nil, fmt.Errorf("--installation: expected a kustomization, chart or manifest of the repository with a Deployment or StatefulSet, found %q; the repository has: %s", path, cmp.Or(strings.Join(paths, ", "), "none"))
}
