package campaign

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// PackScenarios runs and searches the scenarios that a pack has for the operator's repository.
type PackScenarios struct {
	Log      *notice.Log
	Scope    *stop.Scope
	Subject  *prepare.Subject
	Scratch  *workspace.Scratch
	Folders  *workspace.Folders
	Runner   *Runner
	Searcher *Searcher
	Triage   *triage.Triage
	Coverage *Coverage
	// Changed holds the changed lines of a comparison in which nothing but Go code differs. Otherwise it is nil.
	Changed revision.Lines

	// ran holds the blocks of the runs without faults.
	ran []uint64
	// passing are the scenarios that pass without faults.
	passing []*PackScenario
}

// A PackScenario is a scenario of a pack in the temporary folder.
type PackScenario struct {
	profile.Scenario
	Path  string
	about *search.Report
}

// Windows returns the part of the scenario that a search injects faults into.
func (sc *PackScenario) Windows() []search.Window { return []search.Window{{From: sc.SearchFrom}} }

// bugShownBy returns the bug that a check shows if it fails without faults, or nil if the pack names none.
func (sc *PackScenario) bugShownBy(failed *check.Result) *histories.Failure {
	title := sc.Titles[failed.Name]
	if title == "" {
		return nil
	}
	cause := search.Cause{Check: failed.Name, Why: sc.Name}
	return &histories.Failure{ID: cause.ID(), Cause: cause, Title: title}
}

// Run calls RunOne for each scenario.
func (ps *PackScenarios) Run() error {
	for _, sc := range ps.Subject.PackScenarios() {
		if _, _, err := ps.RunOne(sc); err != nil {
			return err
		}
	}
	return nil
}

// Write writes a scenario into the temporary folder, and saves it in the folder of --keep.
func (ps *PackScenarios) Write(sc profile.Scenario) (path string, err error) {
	if path, err = ps.Scratch.WriteText(sc.Name, sc.Text); err != nil {
		return "", err
	}
	return path, ps.Folders.ExportFile(sc.Name, path)
}

// RunOne writes a scenario, runs it without faults, and reports a failure. The result is nil if it has not run.
func (ps *PackScenarios) RunOne(of profile.Scenario) (*PackScenario, *simrun.Result, error) {
	if ps.Scope.Interrupted() || ps.Folders.ReplacedByUser(of.Name) {
		return nil, nil, nil
	}
	path, err := ps.Write(of)
	if err != nil {
		return nil, nil, err
	}
	l, err := ps.Runner.LoadFile(ps.Scratch.Selection(), path)
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	shown := filepath.Join(workspace.ScenariosIn(ps.Folders.Keep), of.Name+".yaml")
	sc := &PackScenario{of, path, ps.Triage.FaultFreeReport(of.Name, shown)}
	r := ps.Runner.Run(Case{Scenario: l, Seed: ps.Runner.Seed, Confirm: true, Stacks: true})
	ps.ran = append(ps.ran, r.Blocks...)
	exit := slices.IndexFunc(r.Exits, func(e simrun.Exit) bool { return e.Process == profile.Process && !e.Panicked && e.At < sc.SearchFrom })
	switch {
	case r.Status != simrun.Judged:
		ps.Triage.Inconclusive(sc.about, r)
	case exit >= 0: // every check fails then, but none shows a bug
		return nil, nil, fmt.Errorf("the operator does not start in the scenario %s of the pack for %s: %s", sc.Name, ps.Subject.Operator.Profile.Product,
			strings.Join(prepare.WithLog(r.Exits[exit].Summary(), r.Trace, profile.Process), "\n"))
	case r.Red():
		failed := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK })
		primary := &triage.Primary(failed)[0]
		_, err = ps.Triage.Report(&triage.Violation{
			About: sc.about, Run: r, Check: primary, Processes: diagnose.Processes(ps.Subject.Operator),
			Trigger: []string{r.Story.Description}, Class: sc.bugShownBy(primary),
		})
	default:
		ps.Log.Notifyf(notice.Ran, "%s: %d steps", sc.Name, len(r.Trace.Steps))
		ps.passing = append(ps.passing, sc)
	}
	return sc, r, err
}

// Suffice reports whether the scenarios enter every changed function, and the creations of the samples enter none. The
// caller has run both, and has not searched yet.
func (ps *PackScenarios) Suffice() bool {
	if len(ps.Changed) == 0 || len(ps.ran) == 0 {
		return false
	}
	functions, elsewhere := changedFunctions(ps.Subject, ps.Changed)
	for id := range functions {
		if ps.Coverage.ran[id] || !slices.Contains(ps.ran, id) {
			return false
		}
	}
	return len(functions) > 0 && !elsewhere
}

// Search searches the passing scenarios with a budget each. A second search with a larger budget continues the first.
func (ps *PackScenarios) Search(budget int) error {
	if ps.Subject.Installing {
		return nil
	}
	for _, sc := range ps.passing {
		if err := ps.search(sc, &faultSearch{budget: budget}); err != nil {
			return err
		}
	}
	return nil
}

// Confirm is Searcher.Confirm for a scenario of a pack.
func (ps *PackScenarios) Confirm(sc *PackScenario, g *search.Guided) error {
	return ps.search(sc, &faultSearch{budget: 1, guided: g})
}

func (ps *PackScenarios) search(sc *PackScenario, one *faultSearch) error {
	one.about, one.windows = sc.about, sc.Windows()
	return ps.Searcher.searchFile(ps.Scratch.Selection(), sc.Path, one)
}
