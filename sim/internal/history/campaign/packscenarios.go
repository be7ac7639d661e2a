package campaign

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// PackScenarios runs and searches the scenarios that a pack has for the operator's repository.
type PackScenarios struct {
	*Stages
	Searcher *Searcher

	// Passing are the scenarios that pass without faults.
	Passing []*PackScenario
}

// A PackScenario is a scenario of a pack in the temporary folder.
type PackScenario struct {
	operator.ProfileScenario
	Path     string
	about    *finding.Report
	searches searches
}

// Windows returns the part of the scenario that a search injects faults into.
func (sc *PackScenario) Windows() []faults.Window { return []faults.Window{{From: sc.SearchFrom}} }

// bugShownBy returns the bug that a check shows if it fails without faults, or nil if other scenarios may share it.
func (sc *PackScenario) bugShownBy(failed string) *finding.Claim {
	if !slices.Contains(sc.Distinct, failed) {
		return nil
	}
	cause := cause.Cause{Check: failed, Why: sc.Name}
	return &finding.Claim{ID: cause.ID(), Cause: cause}
}

// Run calls RunOne for each scenario, side by side.
func (ps *PackScenarios) Run(t *loop.T) {
	var tasks []loop.Task
	for _, sc := range ps.Subject.PackScenarios() {
		tasks = append(tasks, func(t *loop.T) {
			_, _, err := ps.RunOne(t, sc)
			t.Check(err)
		})
	}
	t.All(tasks...)
}

// Write writes a scenario into the temporary folder, and saves it in the folder of --keep.
func (ps *PackScenarios) Write(sc operator.ProfileScenario) (path string, err error) {
	if path, err = ps.Scratch.WriteText(sc.Name, sc.Text); err != nil {
		return "", err
	}
	return path, ps.Folders.ExportFile(sc.Name, path)
}

func (ps *PackScenarios) newScenario(of operator.ProfileScenario, path string) *PackScenario {
	shown := filepath.Join(workspace.ScenariosIn(ps.Folders.Keep), of.Name+".yaml")
	return &PackScenario{ProfileScenario: of, Path: path, about: ps.FaultFreeReport(of.Name, shown)}
}

// RunOne writes a scenario, runs it without faults, and reports a failure. The result is nil if it has not run.
func (ps *PackScenarios) RunOne(t *loop.T, of operator.ProfileScenario) (*PackScenario, *run.Result, error) {
	if t.Stopped() || ps.Folders.ReplacedByUser(of.Name) {
		return nil, nil, nil
	}
	path, err := ps.Write(of)
	if err != nil {
		return nil, nil, err
	}
	l, err := ps.Runner.Load(ps.Scratch.Selection(), path)
	if err != nil {
		return nil, nil, err
	}
	sc := ps.newScenario(of, path)
	r := t.One(loop.Case{World: l, Seed: ps.Runner.Seed, Confirm: true, Stacks: true}).Result
	if r.Status == run.Aborted {
		return nil, nil, nil
	}
	exit := slices.IndexFunc(r.Exits, func(e run.Exit) bool { return e.Process == operator.Process && !e.Panicked && e.At < sc.SearchFrom })
	switch {
	case r.Status != run.Judged:
		ps.Triage.Inconclusive(sc.about, r)
	case exit >= 0: // every check fails then, but none shows a bug
		return nil, nil, fmt.Errorf("the operator does not start in the scenario %s of the pack for %s: %s", sc.Name, ps.Subject.Operator.Profile.Product,
			strings.Join(setup.WithLog(r.Exits[exit].Summary(), r.Trace, operator.Process), "\n"))
	case r.Red():
		primary := triage.Primary(r)[0].Name
		err = t.Report(loop.Violation{
			About: sc.about, Run: r, Check: primary, Processes: diagnose.Processes(ps.Subject.Operator),
			Trigger: []string{r.Scenario.Description}, Claim: sc.bugShownBy(primary),
		}).Unsaved
	default:
		ps.Log.Notifyf(render.Ran, "%s: %d steps", sc.Name, len(r.Trace.Steps))
		ps.Passing = append(ps.Passing, sc)
	}
	return sc, r, err
}

// Search gives a passing scenario a round with a budget.
func (ps *PackScenarios) Search(t *loop.T, sc *PackScenario, budget int) {
	if !ps.Subject.Installing {
		t.Check(ps.search(t, sc, &faultSearch{round: Round{Budget: budget}}))
	}
}

// Confirm is Searcher.Confirm for a scenario of a pack.
func (ps *PackScenarios) Confirm(t *loop.T, sc *PackScenario, g *faults.GuidedFailure) error {
	return ps.search(t, sc, &faultSearch{round: Round{Budget: 1}, guided: g})
}

func (ps *PackScenarios) search(t *loop.T, sc *PackScenario, one *faultSearch) error {
	one.about, one.windows, one.earlier = sc.about, sc.Windows(), &sc.searches
	return ps.Searcher.searchFile(t, ps.Scratch.Selection(), sc.Path, one)
}
