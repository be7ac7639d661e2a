package discover

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// An installation is what one kustomization, chart, manifest or OLM bundle of the repository installs.
type installation struct {
	source   string
	objects  []RepositoryObject
	workload *workload // the container that runs the program
	missing  []string  // messages for Operator.Missing
	chart    string    // the folder of the Helm chart; empty for other installations
	switched string    // the chart value that was set to true to get the CRDs, or ""
	plain    bool      // the installation consists of plain manifests
	partial  bool      // some parts of the installation could not be read
	// documented reports that the README tells users to apply the installation.
	documented bool
}

// An installationSearch finds the kustomizations, charts and manifests of a repository that install one program.
type installationSearch struct {
	repo    *repository
	program *programNames
	values  map[string]any // see Options.Values
}

// choose returns the most likely installation of the program in the folder programDir, or nil, and messages for
// Operator.Missing. What the README names comes first. Otherwise kustomizations are chosen by their folder, and
// charts and plain manifests by how well their workload matches the program. OLM bundles and examples come last.
func (s installationSearch) choose(programDir string) (best *installation, missing []string, _ error) {
	best, problems := s.kustomizeInstallation()
	if best != nil && best.workload.score > 0 {
		return s.preferDocumented(best), problems.usual, nil
	}
	deployment := s.program.deployment
	charts, chartProblems := s.chartInstallations()
	own, fallbacks := s.plainInstallations()
	bundles := s.bundleInstallations()
	best = best.orBest(append(own, charts...), deployment).orBest(bundles, deployment).orBest(fallbacks, deployment)
	best = s.preferDocumented(s.orNamesake(best, slices.Concat(own, charts, bundles, fallbacks)))
	switch {
	case best != nil:
		return best, problems.usual, nil
	case deployment != "":
		return nil, nil, fmt.Errorf("--deployment: expected the name of a Deployment or StatefulSet that the repository installs, found %q; it installs: %s", deployment, s.program.skippedNames())
	}
	missing = slices.Concat(problems.usual, problems.other, chartProblems, s.repo.workloadErrors)
	return nil, append(missing, fmt.Sprintf("a Deployment that runs %s: the program starts without arguments. Select a Deployment with --deployment, or pass arguments after \"--\"", programDir)), nil
}

// chooseInstallation returns the installation that options select, or else the result of choose.
func chooseInstallation(repo *repository, program *Program, options Options) (chosen *installation, missing []string, err error) {
	search := installationSearch{repo: repo, program: repo.namesOf(program), values: options.Values}
	search.program.deployment = options.Deployment
	switch {
	case options.Installation != "":
		chosen, err = search.installationAt(filepath.Clean(options.Installation))
		if err == nil {
			chosen = search.orNamesake(chosen, []*installation{chosen})
		}
	case len(options.Values) > 0:
		chosen, missing, err = search.chooseChart(program.Dir)
	default:
		return search.choose(program.Dir)
	}
	switch {
	case err != nil || len(options.Values) == 0 || chosen != nil && chosen.chart != "":
		return chosen, missing, err
	case chosen != nil:
		err = fmt.Errorf("%w: %s", ErrNoChart, chosen.path())
	default:
		err = fmt.Errorf("%w: none was found", ErrNoChart)
	}
	if len(missing) > 0 {
		err = fmt.Errorf("%w; missing %s", err, missing[0])
	}
	return nil, nil, err
}

// ErrNoChart is the error of Find if Options.Values are set and the installation is no Helm chart.
var ErrNoChart = errors.New("the installation is not a Helm chart")

// chooseChart is like choose, but prefers any chart that installs the program. If there is none, missing has the
// problems of the charts.
func (s installationSearch) chooseChart(programDir string) (best *installation, missing []string, err error) {
	charts, problems := s.chartInstallations()
	if best = s.orNamesake(best.orBest(charts, s.program.deployment), charts); best == nil {
		best, _, err = s.choose(programDir)
		return best, problems, err
	}
	if documented := s.preferDocumented(best); documented.chart != "" {
		best = documented
	}
	return best, nil, nil
}

// findInstallation chooses the installation, takes the pod and the other objects from it, and
// returns all of its objects. If the container's command names another program of the repository,
// that program becomes the operator.
func (o *Operator) findInstallation(options Options) ([]RepositoryObject, error) {
	best, missing, err := chooseInstallation(o.repo, &o.Programs[0], options)
	o.Missing = append(o.Missing, missing...)
	if best == nil {
		addLinkerFlags(o, "")
		return nil, err
	}
	if i := programStartedBy(o.Programs, best.workload.container); i > 0 && options.Main == "" {
		moveToFront(o.Programs, i)
	}
	o.InitFiles, o.initFolders = best.workload.initFiles(), best.workload.initContainerFolders()
	o.Missing = slices.Concat(o.Missing, best.missing, missingInitFiles(o.InitFiles))
	o.repo.dropSamples(best)
	o.Source, o.Documented, o.chosen, o.plain = best.source, best.documented, best.objects, best.plain
	o.Pod, o.ElectionTurnedOff = best.workload.pod(best.objects)
	if best.chart != "" {
		o.chart = &installedChart{dir: o.Dir, folder: best.chart, deployment: best.workload.deployment.Name, values: options.Values, switched: best.switched}
	}
	if best.partial {
		o.incomplete = []string{"a part of the installation is missing (see above), and may have more roles"}
	}
	addLinkerFlags(o, best.workload.container.Image)
	for _, other := range best.objects {
		if slices.Contains([]string{crdKind, "Deployment", best.workload.object.GetKind()}, other.GetKind()) {
			continue
		}
		o.Installed = append(o.Installed, other)
	}
	o.ownObjects = best.workload.ownObjects()
	o.Companions = findCompanions(o.Programs, best.workload, best.objects)
	return best.objects, nil
}

// dropSamples removes the custom resources that an installation contains only as examples. A kustomization for an
// operator catalog, for example, includes the folder of samples. Such objects would be reconciled in every run.
// Kustomize may have added a prefix to their names. What a chart creates with its default values is meant to exist.
func (repo *repository) dropSamples(i *installation) {
	if i.chart != "" {
		return
	}
	i.objects = filterObjects(i.objects, func(o RepositoryObject) bool {
		return o.GetKind() == crdKind || builtinResource(o) != nil || !slices.ContainsFunc(repo.objects, func(sample RepositoryObject) bool {
			return sample.GetKind() == o.GetKind() && strings.Contains(o.GetName(), sample.GetName()) && sample.From != o.From &&
				isManifest(sample.From) && repo.locateObject(sample).has("sample", "samples", "example", "examples") &&
				reflect.DeepEqual(sample.Object["spec"], o.Object["spec"])
		})
	})
}

// dropRejected removes the installed objects that the API server would reject. missing has a message for each
// removed object, and incomplete another for each removed role or binding.
func dropRejected(installed, crds []RepositoryObject) (kept []RepositoryObject, missing, incomplete []string) {
	kept = slices.DeleteFunc(installed, func(object RepositoryObject) bool {
		err := validateBuiltin(object)
		if d, custom := crdFor(crds, object); custom {
			err = validateCustom(d, object)
		}
		if err != nil {
			missing = append(missing, fmt.Sprintf("%s %s of the installation, which the API server rejects: %v", object.GetKind(), object.GetName(), err))
		}
		if err != nil && object.IsRBAC() {
			incomplete = append(incomplete, fmt.Sprintf("the API server rejects the %s %s (see above)", object.GetKind(), object.GetName()))
		}
		return err != nil
	})
	return kept, missing, incomplete
}

// orBest returns installation i if its workload appears to run the operator's program. Otherwise it returns the
// best match among i and the others. If the user has named a deployment, even a poor match counts. i may be nil.
func (i *installation) orBest(others []*installation, deployment string) *installation {
	if i != nil && i.workload.score > 0 {
		return i
	}
	for _, other := range others {
		if score := other.workload.score; (score > 0 || deployment != "") && (i == nil || score > i.workload.score) {
			i = other
		}
	}
	return i
}

// plainInstallations returns the manifests for kubectl apply that have a workload, each with the
// other objects of its folder. fallbacks are those in examples and those that a script must fill
// in; they are used only if nothing else matches.
func (s installationSearch) plainInstallations() (own, fallbacks []*installation) {
	byFile := map[string][]RepositoryObject{}
	for _, object := range s.repo.objects {
		byFile[object.From] = append(byFile[object.From], object)
	}
	for _, file := range slices.SortedFunc(maps.Keys(byFile), func(a, b string) int {
		// Prefer the file with most objects, then the shortest name: alternatives such as
		// install-v1beta1.yaml have longer names than the main install.yaml.
		return cmp.Or(cmp.Compare(len(byFile[b]), len(byFile[a])), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}) {
		w := bestWorkload(byFile[file], s.program)
		if w == nil {
			continue
		}
		i := &installation{source: file, objects: s.repo.withFolder(w, s.repo.folderManifests(file), byFile[file]), workload: w, plain: true}
		if s.repo.locate(file).isExample() || w.hasShellVariables() {
			fallbacks = append(fallbacks, i)
		} else {
			own = append(own, i)
		}
	}
	return own, fallbacks
}

// shellVariable matches a value that is just a shell variable. Kubernetes' own syntax is $(NAME).
var shellVariable = regexp.MustCompile(`^\$(\w+|\{\w+\})$`)

func (w *workload) hasShellVariables() bool {
	return slices.ContainsFunc(w.container.Env, func(e corev1.EnvVar) bool { return shellVariable.MatchString(e.Value) })
}

// folderManifests returns the objects of all manifests in the folder of a file.
func (repo *repository) folderManifests(file string) []RepositoryObject {
	return slices.DeleteFunc(slices.Clone(repo.objects), func(o RepositoryObject) bool {
		return filepath.Dir(o.From) != filepath.Dir(file) || !isManifest(o.From)
	})
}

// withFolder adds the built-in objects of the folder's other manifests, such as settings and other
// programs. It skips custom resources, which are samples, and files that run the same program,
// which are alternatives.
func (repo *repository) withFolder(own *workload, folder, all []RepositoryObject) []RepositoryObject {
	if slices.Contains(repo.kustomizations, filepath.Dir(own.object.From)) {
		return all // add nothing, because some of the folder's other files are patches
	}
	var alternatives []string
	for _, w := range workloads(folder) {
		if w.container.Image == own.container.Image || w.deployment.Name == own.deployment.Name {
			alternatives = append(alternatives, w.object.From)
		}
	}
	for _, o := range folder {
		if !containsObject(all, &o) && builtinResource(o) != nil && !slices.Contains(alternatives, o.From) {
			all = append(all, o)
		}
	}
	return all
}

// chartInstallations returns the Helm charts that have a workload. problems are the messages about
// the other charts.
func (s installationSearch) chartInstallations() (all []*installation, problems []string) {
	folders := s.repo.withoutExamples(s.repo.charts)
	slices.SortFunc(folders, compareDepth)
	for _, folder := range slices.Compact(folders) {
		i, messages := s.chart(folder)
		if problems = append(problems, messages...); i != nil {
			all = append(all, i)
		}
	}
	return all, problems
}

// chart returns the installation of a Helm chart. If the chart has no workload, it returns messages that may say why.
func (s installationSearch) chart(folder string) (_ *installation, problems []string) {
	r, set, err := renderChart(s.repo.dir, folder, s.values)
	if err != nil {
		return nil, []string{fmt.Sprintf("the objects of the chart %s, which cannot be rendered: %v", folder, err)}
	}
	w := bestWorkload(r.objects, s.program)
	if w == nil {
		return nil, r.missing
	}
	source := folder
	if set != "" {
		source += " with " + set + "=true"
	}
	return &installation{source: source, objects: r.objects, workload: w, missing: r.missing, chart: folder, switched: set, partial: r.partial}, nil
}

// withoutExamples returns the folders that hold no documentation, samples or tests.
func (repo *repository) withoutExamples(folders []string) []string {
	return slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return repo.locate(folder).isExample() })
}

// compareDepth orders paths by their number of folders, then alphabetically.
func compareDepth(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")), strings.Compare(a, b))
}
