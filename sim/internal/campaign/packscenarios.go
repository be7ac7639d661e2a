package campaign

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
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

	// passing are the scenarios that pass without faults.
	passing []packScenario
}

// A packScenario is a scenario of a pack in the temporary folder.
type packScenario struct {
	profile.Scenario
	path  string
	about *search.Report
}

// Run runs each scenario without faults, and saves it in the folder of --keep.
func (ps *PackScenarios) Run() error {
	for _, sc := range ps.Subject.PackScenarios() {
		if ps.Scope.Interrupted() || ps.Folders.ReplacedByUser(sc.Name) {
			continue
		}
		path, err := ps.Scratch.WriteText(sc.Name, sc.Text)
		if err == nil {
			err = ps.Folders.ExportFile(sc.Name, path)
		}
		if err == nil {
			shown := filepath.Join(workspace.ScenariosIn(ps.Folders.Keep), sc.Name+".yaml")
			err = ps.runOnce(packScenario{sc, path, ps.Triage.FaultFreeReport(sc.Name, shown)})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (ps *PackScenarios) runOnce(sc packScenario) error {
	l, err := ps.Runner.LoadFile(ps.Scratch.Selection(), sc.path)
	if err != nil {
		return err
	}
	defer l.Close()
	r := ps.Runner.Run(Case{Scenario: l, Seed: ps.Runner.Seed, Confirm: true, Stacks: true})
	switch {
	case r.Status != sim.Judged:
		ps.Triage.Inconclusive(sc.about, r)
	case r.Red():
		failed := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK })
		_, err = ps.Triage.Report(&triage.Violation{
			About: sc.about, Run: r, Check: &triage.Primary(failed)[0], Processes: diagnose.Processes(ps.Subject.Operator),
			Trigger: []string{r.Story.Description},
		})
	default:
		ps.Log.Notifyf(notice.Ran, "%s: %d steps", sc.Name, len(r.Trace.Steps))
		ps.passing = append(ps.passing, sc)
	}
	return err
}

// Search searches the passing scenarios with a budget each. A second search with a larger budget continues the first.
func (ps *PackScenarios) Search(budget int) error {
	if ps.Subject.Installing {
		return nil
	}
	for _, sc := range ps.passing {
		one := &faultSearch{about: sc.about, budget: budget, windows: []search.Window{{From: sc.SearchFrom}}}
		if err := ps.Searcher.searchFile(ps.Scratch.Selection(), sc.path, one); err != nil {
			return err
		}
	}
	return nil
}
