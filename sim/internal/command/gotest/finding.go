package gotest

import (
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// findings describes each check that fails in a scenario as it is written. It repeats the run with call
// stacks, to find the source lines.
func (t *Test) findings(r *simrun.Result) (all []*finding.Finding) {
	failure := rootcause.Failure{Run: sim.Run(t.T, r.Story, tree.None, sim.Options{Seed: r.Seed, Runner: t.ensemble().Run, Exchanges: true})}
	failure.Source = rootcause.SourceIn(moduleFolder())
	for _, injected := range r.Story.Schedule {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	about := faults.Report{Scenario: r.Story.Metadata.Name, Variant: tree.None, Module: moduleFolder()}
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.OK {
			continue
		}
		f := faults.Finding{Cause: faults.FaultFreeCause(c), Message: c.Message, Replay: t.replayCommand(r.Story.Pos.File)}
		if failure.Check = c; failure.Run.Status == simrun.Judged && failure.Run.Trace.Hash == r.Trace.Hash {
			d := rootcause.Diagnose(failure)
			f.Marked, f.Rank = d.Mark, d.Rank
			f.Consequence = consequence.Of(r, c.Name, d.Rank, healing.Healing{})
		}
		f.Account = narrate.AsWritten(r, c, f.Marked)
		f.Account.Number = len(all) + 1
		all = append(all, about.View(&f))
	}
	return all
}

// moduleFolder returns the folder that source positions are relative to, as seen from the test's package.
func moduleFolder() string { return simrun.SeenFrom(".", source.ModuleOf(".")) }
