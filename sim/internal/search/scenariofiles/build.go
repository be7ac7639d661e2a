package scenariofiles

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// open validates the source tree under test, with its binding and patches, and every other tree
// that the scenarios run beside it and that the cast lacks.
func (t *Trees) open(setKinds []string, scenarios []*run.LoadedScenario, cast checkout.Cast) (*checkout.Subject, error) {
	if err := cmp.Or(t.checkDir(), t.adoptNamedTree(scenarios)); err != nil {
		return nil, err
	}
	c, err := t.Config()
	if err != nil {
		return nil, err
	}
	c.Kinds, c.Tree.Handlers = setKinds, handlersOf(scenarios)
	subject, err := t.openTree(c.Config)
	if err != nil {
		return nil, err
	}
	if err = subject.RunBeside(cast); err == nil {
		err = t.joinCompanions(subject, scenarios, cast)
	}
	if err != nil {
		t.discard(subject)
		return nil, err
	}
	return subject, nil
}

// handlersOf returns the Go handlers of the scenarios' applications. Every tree is built with them, so that
// they can answer whichever process is running.
func handlersOf(scenarios []*run.LoadedScenario) (all []checkout.Handler) {
	for _, s := range scenarios {
		for _, a := range s.Given.Applications {
			if a.Handler != "" && !slices.ContainsFunc(all, func(h checkout.Handler) bool { return h.Application == a.Name }) {
				all = append(all, checkout.Handler{Application: a.Name, File: a.Handler})
			}
		}
	}
	return all
}

// joinCompanions opens the trees that the scenarios run with a fixed patch set.
func (t *Trees) joinCompanions(subject *checkout.Subject, scenarios []*run.LoadedScenario, cast checkout.Cast) error {
	for _, s := range scenarios {
		for _, c := range s.Controllers {
			actor, _ := cast.Of(c, "")
			if c.Type != run.TypeTree || c.Variant == "" || actor != nil || subject.Joined(c.Tree, c.Variant) {
				continue
			}
			if err := t.join(subject, c.Tree, c.Variant, handlersOf(scenarios)); err != nil {
				return fmt.Errorf("%s:%d:%d: %w", c.Pos.File, c.Pos.Line, c.Pos.Column, err)
			}
		}
	}
	return nil
}

func (t *Trees) join(subject *checkout.Subject, name, set string, handlers []checkout.Handler) error {
	opened, err := t.openOther(name, handlers)
	if err != nil {
		return err
	}
	return subject.Join(opened, name, set)
}

// OpenAlone opens the selected tree or one of its companions, as the scenarios would run it. It builds nothing.
func (t *Trees) OpenAlone(name string, scenarios []*run.LoadedScenario) (*checkout.Subject, error) {
	if name == t.Dir {
		name = ""
	}
	return t.openOther(name, handlersOf(scenarios))
}

// openOther opens a tree of the project. Without a name, it opens the selected tree once more.
func (t *Trees) openOther(name string, handlers []checkout.Handler) (*checkout.Subject, error) {
	other := t
	if name != "" {
		if err := t.checkName(name); err != nil {
			return nil, err
		}
		other = &Trees{Dir: name, File: t.File, Relocation: t.Relocation, Isolate: t.Isolate, PlainGo: t.PlainGo, Progress: t.Progress, Debug: t.Debug, Context: t.Context, Isolation: t.Isolation}
		other.RealChoice().Share(t)
		other.Revision = t.Revision
	}
	c, err := other.Config()
	if err != nil {
		return nil, err
	}
	c.Tree.Handlers = handlers
	return checkout.Open(c.Config)
}

// build compiles the patch sets and the cast that runs beside them, and returns the cases of the scenarios under the sets.
func (t *Trees) build(subject *checkout.Subject, cast checkout.Cast, sets []checkout.Set, scenarios []*run.LoadedScenario) ([]PlannedRun, error) {
	c, err := t.Config()
	if err != nil {
		return nil, err
	}
	as, err := checkout.ParseAs(subject.Patches, c.As)
	if err != nil {
		return nil, err
	}
	if err := download(subject, sets, scenarios); err != nil {
		return nil, err
	}
	if err := buildBeside(cast, scenarios); err != nil {
		return nil, err
	}
	var errs []error
	elects := subject.Elects() || c.Main != nil
	replacesModel := slices.ContainsFunc(sets, func(s checkout.Set) bool { return as[s.Name] != "" })
	for _, sc := range scenarios {
		if sc.Type() == run.TypeTree || replacesModel && (len(sc.Replicas()) == 0 || elects) {
			errs = append(errs, subject.Serves(sc.Scenario))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if err := subject.Build(sets); err != nil {
		return nil, err
	}
	if err := subject.BuildOthers(); err != nil {
		return nil, err
	}
	return t.cases(subject, sets, as, scenarios, c.Main != nil)
}

// download fetches the modules of every tree that the scenarios run.
func download(subject *checkout.Subject, sets []checkout.Set, scenarios []*run.LoadedScenario) error {
	var controllers []scenario.Controller
	for _, sc := range scenarios {
		controllers = append(controllers, pinned(sc)...)
	}
	return checkout.Download(subject, sets, controllers)
}

func (t *Trees) cases(subject *checkout.Subject, sets []checkout.Set, as map[string]string, scenarios []*run.LoadedScenario, runsMain bool) (cases []PlannedRun, _ error) {
	var errs []error
	skipped := map[string]int{} // number of scenarios, by patch set
	for _, sc := range scenarios {
		if len(sc.Replicas()) > 0 && sc.Type() != run.TypeTree && !subject.Elects() && !runsMain {
			t.warn("%s is skipped: its controllers elect a leader, and the binding has neither election.Of(program) nor env.Lease()", sc.Pos.File)
			continue
		}
		adapted, expected, err := adapt(sc, subject, sets, as, runsMain)
		for _, set := range sets {
			if err == nil && !slices.ContainsFunc(expected, func(s checkout.Set) bool { return s.Name == set.Name }) {
				skipped[set.Name]++
			}
		}
		if err == nil && len(expected) > 0 {
			err = subject.Serves(sc.Scenario)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		for _, set := range expected {
			c := PlannedRun{Scenario: adapted, Variant: set.Name, Flags: t.Flags(), Definition: subject.Definition, Declared: subject.Declared}
			c.Product = subject.Product
			c.Known = subject.Known
			t.SetRunners(&c, subject)
			cases = append(cases, c)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	for _, set := range slices.Sorted(maps.Keys(skipped)) {
		t.warn("%d scenarios of built-in controllers are skipped for the patch set %s: name the variant that it behaves like with --as %s=VARIANT", skipped[set], set, set)
	}
	if len(cases) == 0 {
		return nil, fmt.Errorf("none of the scenarios is of a controller of type %q, or of a variant that --as names", run.TypeTree)
	}
	return cases, nil
}

// SetRunners makes a case, whose variant is a patch set, run in the processes of a subject.
func (t *Trees) SetRunners(c *PlannedRun, subject *checkout.Subject) {
	c.Runner = t.Stoppable(subject.Runner(c.Variant, c.Scenario.Controllers...))
	c.Isolated = t.Stoppable(subject.Alone(c.Variant, c.Scenario.Controllers...))
}

// adapt makes the source tree run the scenario's controllers. It also returns the patch sets for
// which the adapted scenario has verdicts.
func adapt(original *run.LoadedScenario, subject *checkout.Subject, sets []checkout.Set, as map[string]string, runsMain bool) (*run.LoadedScenario, []checkout.Set, error) {
	var sc *scenario.Scenario
	var err error
	switch {
	case original.Type() == run.TypeTree:
		sc, err = checkout.Expect(original.Scenario, subject.Patches, sets)
	case len(as) > 0 && original.Type() != "":
		sc, sets, err = checkout.As(original.Scenario, as, sets, original.Variants())
		if err == nil && runsMain {
			leaveElectionToProgram(sc)
		}
	default:
		return original, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	adapted, err := original.Simulator().Compile(sc)
	return adapted, sets, err
}

// leaveElectionToProgram makes the replicas of a model compete for their Lease in the code of a main function.
func leaveElectionToProgram(sc *scenario.Scenario) {
	sc.Controllers = slices.Clone(sc.Controllers)
	for i, c := range sc.Controllers {
		if c.Lease != "" && c.Variant == "" {
			sc.Controllers[i].Type = run.TypeTree
		}
	}
}
