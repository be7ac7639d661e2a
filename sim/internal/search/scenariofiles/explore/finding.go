package explore

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// findings describes each check that fails in a scenario as it is written. It repeats the run with call
// stacks, to find the source lines.
func (t *ScenarioTest) findings(r *run.Result) (all []*render.Description) {
	failure := cause.TracedFailure{Run: simulator.Run(t.T, r.Scenario, checkout.None, simulator.Options{Seed: r.Seed, Runner: t.ensemble().Run, Exchanges: true})}
	failure.Source = cause.SourceIn(moduleFolder())
	for _, injected := range r.ExactSchedule() {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	about := finding.Report{Scenario: r.Scenario.Metadata.Name, Variant: checkout.None, Module: moduleFolder()}
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.OK {
			continue
		}
		e := &finding.Evidence{Run: r, Check: c, Replay: t.replayCommand(r.Scenario.Pos.File)}
		if failure.Check = c; failure.Run.Status == run.Judged && failure.Run.Trace.Hash == r.Trace.Hash {
			e.Diagnosis = new(cause.Diagnose(failure))
		}
		f := finding.New(e)
		f.ID, f.Account.Number = "", len(all)+1 // a Go test has no baseline, and no command finds its failures by an ID
		all = append(all, about.View(f))
	}
	return all
}

// moduleFolder returns the folder that source positions are relative to, as seen from the test's package.
func moduleFolder() string { return run.SeenFrom(".", source.ModuleOf(".")) }
