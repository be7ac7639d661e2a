package shrink

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxSingleStalls is how many stalls tryOneStall tries. Each costs two runs.
const maxSingleStalls = 6

// tryOneStall looks for a simpler timing: the suspect stalls once, and all its rivals run meanwhile without faults. In the
// timing of a round, a test may be needed only because it keeps a shared server busy, and would then be named as a cause.
func (o *overlapShrinker) tryOneStall() {
	a := o.analysis
	near := withoutResumeDelays(o.best.WithoutTests(o.isApart))
	near.Goroutines = 0
	if !slices.ContainsFunc(near.Entries, func(e races.FaultedTest) bool { return o.isRival(e.Name) }) {
		return
	}
	for _, stall := range o.ownStalls(near) {
		all := []races.PlacedFault{stall}
		alone := a.Run(analysis.WithoutRivals(near.WithOnly(all), o.tests))
		stalled := alone.Test(near.Entries[stall.Entry].Name)
		if a.TestIn(alone).State != wire.Passed || stalled == nil || len(stalled.Stalls) == 0 {
			continue
		}
		for i, e := range near.Entries {
			if o.tests.RivalAround(e.Name, o.name) != o.tests[e.Name] {
				continue
			}
			ours := alone.Test(o.tests.RivalAround(o.name, e.Name).Name)
			delay := runquery.Rounded(max(stalled.Stalls[0].At-ours.Resumed, 0)) + planning.BriefStall
			all = append(all, races.PlacedFault{Fault: engine.Fault{Point: wire.ParallelResume.String(), Delay: delay}, Entry: i})
		}
		suffices := o.acceptFirst(near.WithOnly(all))
		if suffices {
			return
		}
	}
}

// ownStalls returns stalls at the last points of the suspect's goroutine, and at those where a schedule stalls the suspect.
func (o *overlapShrinker) ownStalls(s races.Schedule) (all []races.PlacedFault) {
	add := func(point string, entry int) {
		stall := races.PlacedFault{Fault: engine.Fault{Point: point, Delay: planning.UsualDelay}, Entry: entry}
		if len(all) < maxSingleStalls && !slices.Contains(all, stall) {
			all = append(all, stall)
		}
	}
	if summary := o.analysis.TestIn(o.analysis.Run(o.best)).Sync; summary != nil {
		const window = 4 // the very last point often follows the look that has failed
		latest := summary.Latest[max(len(summary.Latest)-window, 0):]
		for _, visit := range latest[:min(len(latest), window-1)] {
			add(visit.Point().String(), len(s.Entries)-1)
		}
	}
	for _, f := range slices.Backward(s.PlacedFaults()) {
		if suite.IsStall(f.Fault) && !o.isRival(s.Entries[f.Entry].Name) {
			add(f.Point, f.Entry)
		}
	}
	return all
}
