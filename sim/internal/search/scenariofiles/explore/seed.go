package explore

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Seed is a scenario to search from.
type Seed struct {
	Scenario *run.LoadedScenario
	Source   scenario.Source
	Variant  string
	Tree     *faults.Tree // nil for built-in controllers
	cast     string       // see scenario.PlannedRun.Cast
	// programs identifies the binaries that run the scenario, and failsAsWritten reports that its plainRun has a failure.
	programs       func() string
	failsAsWritten bool
	// neverApplied names the checks that fail without added faults only because they never applied.
	neverApplied []string
}

// digest returns the value of finding.Report.Source.
func (s *Seed) digest() (string, error) {
	text, err := fs.ReadFile(s.Source.FS, s.Source.Name)
	text = append(text, scenariofiles.HashOfOuterInputs(s.Scenario)...)
	if s.Tree != nil {
		text = append(text, source.Digest(userfile.Absolute(s.Tree.Module))...)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(text)), err
}

var errOutAs = errors.New("--out and --save: a scenario of a built-in controller has no verdicts for sets of patches: leave out --as or that flag, or search with --real (see: vmreplay compare --help)")

// Starts loads the scenarios in paths and builds their source trees. The caller must call done.
func (s *Session) Starts(paths []string) (starts []Seed, done func(), err error) {
	starts, p, err := s.planStarts(paths)
	if err != nil {
		return nil, nil, err
	}
	return starts, p.Close, nil
}

// planStarts is like Starts, and returns the plan, which the caller must close.
func (s *Session) planStarts(paths []string) (starts []Seed, _ *scenariofiles.Plan, _ error) {
	if s.Out != "" && len(s.Selection.Trees.As) > 0 {
		return nil, nil, errOutAs
	}
	sources, err := packs.Simulator().Sources(paths...)
	if err != nil {
		return nil, nil, err
	}
	p, err := s.Selection.Plan(paths)
	if err != nil {
		return nil, nil, err
	}
	if s.Selection.Variant == scenariofiles.All && p.Subject == nil && slices.ContainsFunc(p.Cases, func(c scenariofiles.PlannedRun) bool { return len(c.Scenario.Variants()) > 1 }) {
		p.Close()
		return nil, nil, errors.New("--variant: a search is of one variant: vmreplay list --variants names them")
	}
	for _, c := range p.Cases {
		start := Seed{Scenario: c.Scenario, Variant: c.Variant, cast: c.Cast, programs: p.SourceKey}
		switch {
		case c.OnlyCast:
			start.Tree = s.castTree(p.Cast, c)
		case c.Runner != nil && s.Out != "" && c.Scenario.Type() != run.TypeTree: // the project has an "as" key
			p.Close()
			return nil, nil, errOutAs
		case c.Runner != nil:
			start.Tree = s.subjectTree(p.Subject, c.Scenario)
		}
		if start.Tree != nil && s.Out == "" { // the cache needs no verdicts for other patch sets, each of which costs a build
			start.Tree.Sets = []string{c.Variant}
		}
		start.Source = sources[slices.IndexFunc(sources, func(s scenario.Source) bool { return s.Path() == c.Scenario.Pos.File })]
		starts = append(starts, start)
	}
	return starts, p, nil
}

// subjectTree builds patch sets on demand. Sets other than the searched one are needed only for
// the verdicts of a saved finding.
func (s *Session) subjectTree(subject *checkout.Subject, scenario *run.LoadedScenario) *faults.Tree {
	sets, trees := map[string]checkout.Set{}, s.Selection.Trees
	t := &faults.Tree{Flags: s.Selection.Trees.Flags(), Module: run.SeenFrom(".", subject.Module())}
	t.SetPrograms(programsOf(scenario, subject.SourceOf))
	for _, set := range subject.Sets {
		sets[set.Name] = set
		t.Sets = append(t.Sets, set.Name)
	}
	t.Runner = func(name string) (run.Runner, error) {
		if err := subject.Build([]checkout.Set{sets[name]}); err != nil {
			return nil, err
		}
		return trees.Stoppable(subject.Runner(name, scenario.Controllers...)), nil
	}
	return t
}

// castTree runs real programs for the variants that they replace, and models for the others.
func (s *Session) castTree(cast checkout.Cast, c scenariofiles.PlannedRun) *faults.Tree {
	models := slices.DeleteFunc(slices.Clone(c.Variants()), func(variant string) bool {
		_, ok := (&scenariofiles.PlannedRun{Scenario: c.Scenario, Variant: variant}).RunsOn(cast)
		return ok
	})
	t := &faults.Tree{
		Models: models, Flags: s.Selection.Trees.Flags(), Module: run.SeenFrom(".", c.Actors(cast)[0].Module()), Sets: c.Variants(),
		Runner: func(variant string) (run.Runner, error) {
			e, err := cast.Ensemble(c.Scenario.Controllers, variant)
			return s.Selection.Trees.Stoppable(e.Run), err
		},
	}
	t.SetPrograms(programsOf(c.Scenario, func(process scenario.Controller) (module, pkg string) {
		if actor, _ := cast.Of(process, c.Variant); actor != nil {
			return actor.SourceOf(scenario.Controller{}) // the actor's own source
		}
		return "", ""
	}))
	return t
}

// programsOf returns the programs of a scenario's controllers. sourceOf returns no module for a built-in controller.
func programsOf(scenario *run.LoadedScenario, sourceOf func(scenario.Controller) (module, pkg string)) cause.ProcessSources {
	all := cause.ProcessSources{}
	for _, process := range scenario.Controllers {
		if module, pkg := sourceOf(process); module != "" {
			all[process.Name] = cause.ProcessSource{Module: run.SeenFrom(".", module), Package: pkg}
		}
	}
	return all
}

// realPrograms tells the user which programs of the searches were real.
func realPrograms(searched []Seed) (all []render.Section) {
	for _, s := range searched {
		isSame := func(earlier render.Section) bool { return earlier.Text == s.cast }
		if s.cast != "" && !slices.ContainsFunc(all, isSame) {
			all = append(all, render.Section{Label: "real", Text: s.cast})
		}
	}
	return all
}
