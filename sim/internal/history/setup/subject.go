package setup

import (
	"io"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// An OperatorUnderTest is the operator under test, with everything that it needs in order to run: its programs, installation,
// CRDs, samples and stubs. Find fills it in from the repository. The Chooser and the Repairer then complete it.
type OperatorUnderTest struct {
	Log   *render.Log
	Scope *stop.Scope
	// Progress receives messages about slow builds. It may be nil.
	Progress io.Writer
	// Choice holds the flags with which the user has corrected discovery.
	Choice discover.Options
	// Selected is the part of the search that the user has asked for.
	Selected SampleSelection
	// Installing reports that the command is init, which searches nothing and writes the project file.
	Installing bool
	// Storing reports that the command writes GuessesFile, as init and --write do.
	Storing bool

	Operator *discover.Operator
	// Project is the repository's vmreplay.yaml, which may be empty. Tree is its entry for the operator, or nil.
	Project *project.File
	Tree    *project.Tree
	// Home is the folder of an earlier init or --keep, whose edited files apply. It may be "".
	Home string
	// Installed are the programs as discovery found them, without the user's changes.
	Installed []project.Program

	// Answered are the objects that the project's answers add to the cluster, and AnsweredSamples the samples that they state.
	Answered, AnsweredSamples []AnsweredObject

	// Started reports that a run has passed, which shows that every process can start.
	Started bool
	// Skipped holds the samples that cannot run, and Idle those for which the operator writes nothing. Distrusted
	// holds those whose run without faults ends in a wrong state, which must not become the expected state.
	Skipped, Idle, Distrusted map[*discover.Sample]bool

	// earlier is the content of GuessesFile, or nil. stored is the same, or nil if the choices do not apply.
	earlier, stored *choices
	// installedAsStored reports that the stored installation or settings have been used.
	installedAsStored bool
	// overridden reports that Tree changes the pod that the installation gives the operator. replaced reports that
	// nothing is left of that pod, because no init has recorded what it was.
	overridden, replaced bool
	// unanswered is the operator's pod without the project's answers.
	unanswered agent.Pod
	// code caches the source code of packages, the main packages of the operator and its companions.
	code     *coverage.Codebase
	packages []string
	// owners caches the results of ownerOf.
	owners map[diagnose.Finalizer]*discover.AbsentOwner
}

// TreesFile is the name of the file that says how the operator and its companions are built and started.
const TreesFile = "trees.yaml"

// Creations returns the scenario that only creates the sample, for each sample that runs.
func (s *OperatorUnderTest) Creations() (all []*history.Scenario) {
	for i := range s.Operator.Samples {
		if sample := &s.Operator.Samples[i]; !s.Skipped[sample] {
			all = append(all, history.Creation(s.Operator, sample))
		}
	}
	return all
}

// Adapt returns a copy of a scenario that runs this revision of the operator, without learned checks. The scenario may
// have been generated for another revision.
func (s *OperatorUnderTest) Adapt(sc *history.Scenario) *history.Scenario {
	own := *sc
	own.Name, own.Operator, own.Checks = sc.Prefix()+"-compared", s.Operator, oracle.Checks{}
	return &own
}

// Skip reports why a scenario cannot run. If the scenario only creates its sample, Skip also marks the sample as
// skipped, because the sample's other scenarios cannot run either.
func (s *OperatorUnderTest) Skip(sc *history.Scenario, why string) {
	if s.Log.FirstTime([2]string{sc.Name, why}) {
		s.Log.Notify(render.Skipped, sc.Name+": "+why)
	}
	s.Skipped[sc.Sample] = s.Skipped[sc.Sample] || sc.OnlyCreates()
}

// LeftOut reports whether a scenario is not worth running, or cannot be run.
func (s *OperatorUnderTest) LeftOut(sc *history.Scenario) bool {
	origin := sc.Sample.Base // the sample that this one is derived from
	return s.Scope.Interrupted() || sc.Redundant() || s.Skipped[sc.Sample] || origin != nil && (s.Skipped[origin] || s.Idle[origin])
}

// ownerOf returns the absent controller that a finalizer belongs to, or nil.
func (s *OperatorUnderTest) ownerOf(f diagnose.Finalizer) *discover.AbsentOwner {
	owner, known := s.owners[f]
	if known {
		return owner
	}
	if found, ok := s.Operator.FinalizerOwner(f.Name, f.Kind.GroupKind()); ok {
		owner = &found
	}
	if s.owners == nil {
		s.owners = map[diagnose.Finalizer]*discover.AbsentOwner{}
	}
	s.owners[f] = owner
	return owner
}

// AbsentComponent names the program that does not run and whose finalizer holds up a deletion at the end of
// a run, or returns "".
func (s *OperatorUnderTest) AbsentComponent(r *run.Result) string {
	if r == nil || r.Trace == nil {
		return ""
	}
	_, holding := diagnose.Finalizers(diagnose.Processes(s.Operator), r.Trace)
	for _, f := range holding {
		if owner := s.ownerOf(f); owner != nil {
			return owner.Name
		}
	}
	return ""
}

// ProjectPath returns the project file in the operator's folder, which may not exist.
func (s *OperatorUnderTest) ProjectPath() string {
	if s.Project.Path != "" && userfile.Absolute(filepath.Dir(s.Project.Path)) == s.Operator.Dir {
		return s.Project.Path
	}
	return userfile.Relative(filepath.Join(s.Operator.Dir, project.Name))
}

// SourceTree returns the operator's main package. Its builds end at a signal, but not at the time limit.
func (s *OperatorUnderTest) SourceTree() checkout.Tree {
	main := s.Operator.Programs[0]
	return checkout.Tree{Dir: s.Operator.Dir, Package: "./" + filepath.ToSlash(main.Dir), Flags: main.Flags, Progress: s.Progress, Context: stop.WithoutDeadline(s.Scope.Context())}
}

// TreeName returns the name of the operator's tree.
func (s *OperatorUnderTest) TreeName() string {
	if s.Tree != nil {
		return s.Tree.Name
	}
	return scenariofiles.OperatorTree
}

// Programs returns the operator and its companions as the trees of a project file. dir is the
// repository as seen from that file, or "" if the file is in it.
func (s *OperatorUnderTest) Programs(dir string) []project.Program {
	o, source := s.Operator, s.SourceTree()
	all := []project.Program{{Name: s.TreeName(), Dir: dir, Package: source.Package, Flags: source.Flags, Pod: o.Pod}}
	for _, p := range o.Companions {
		all = append(all, project.Program{Name: p.Name, Dir: dir, Package: "./" + filepath.ToSlash(p.Program), Flags: o.BuildFlags(p.Program), Pod: p.Pod})
	}
	return all
}

// ProjectIsCurrent reports whether vmreplay.yaml starts every program with the same pod as the subject does.
func (s *OperatorUnderTest) ProjectIsCurrent() bool {
	return s.Tree != nil && !slices.ContainsFunc(AnswersOf(s).ProjectPrograms(), func(p project.Program) bool { return !SamePod(PodOf(s.Project, p.Name), p.Pod) })
}

// HasProjectFiles reports whether the project's own scenarios are to run: vmreplay.yaml describes the operator, and
// the user has not named the scenarios to search.
func (s *OperatorUnderTest) HasProjectFiles() bool {
	return s.Tree != nil && len(s.Selected.Scenarios) == 0
}

// RunsOperator reports whether a scenario runs the operator, and no tree but its companions.
func (s *OperatorUnderTest) RunsOperator(sc *run.LoadedScenario) bool {
	programs := s.Programs("")
	return sc.Type() == run.TypeTree && (sc.Tree() == "" || sc.Tree() == s.TreeName()) && !slices.ContainsFunc(sc.Controllers, func(c scenario.Controller) bool {
		return c.Tree != "" && !slices.ContainsFunc(programs, func(p project.Program) bool { return p.Name == c.Tree })
	})
}

// UseCurrentRoles replaces the copies of the roles and bindings in a saved finding with those that the
// installation has today. Fixing a role then fixes the finding.
func (s *OperatorUnderTest) UseCurrentRoles(saved *run.LoadedScenario) {
	if s.Operator.RBAC == nil || !saved.Given.RBAC.Enforced() {
		return
	}
	for _, object := range s.Operator.InitialObjects() {
		if object.IsRBAC() { // of two objects with the same name, the later one is loaded
			saved.Given.Objects = append(saved.Given.Objects, scenario.Object{Content: object.Object, Pos: saved.Pos})
		}
	}
}

// Commit returns the commit of the operator's checkout or bundle, or "".
func (s *OperatorUnderTest) Commit() string {
	if b := bundle.Containing(s.Operator.Dir); b != nil {
		return b.Commit
	}
	repository, err := revision.Open(s.Scope.Context(), s.Operator.Dir)
	if err != nil {
		return ""
	}
	head, _ := repository.Resolve(s.Scope.Context(), "HEAD") // a new repository has no commit
	return head.Commit
}

// Contents returns the content of each object.
func Contents(objects []objects.RepositoryObject) (all []map[string]any) {
	for _, o := range objects {
		all = append(all, o.Object)
	}
	return all
}

// CRDFile returns the file with the CRD of a kind, or else the operator's main package.
func (s *OperatorUnderTest) CRDFile(kind string) string {
	return userfile.Relative(filepath.Join(s.Operator.Dir, s.Operator.CRDFile(kind)))
}

// Module returns the folder of the operator's Go module.
func (s *OperatorUnderTest) Module() string {
	return source.ModuleOf(filepath.Join(s.Operator.Dir, s.Operator.Programs[0].Dir))
}

// TreesText returns the content of a trees file. repository is the operator's folder as seen from that file.
func (s *OperatorUnderTest) TreesText(repository string) ([]byte, error) {
	return (&project.Sketch{Programs: s.Programs(repository), InstalledBy: s.Operator.Source}).YAML()
}
