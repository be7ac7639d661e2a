package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// maxSingleStalls is how many stalls tryOneStall tries. Each costs two runs.
const maxSingleStalls = 6

// tryOneStall looks for a simpler timing: the suspect stalls once, and all its rivals run meanwhile without faults. In the
// timing of a round, a test may be needed only because it keeps a shared server busy, and would then be named as a cause.
func (o *overlapShrinker) tryOneStall() {
	a := o.analysis
	near := o.best.withoutTests(o.isApart).withoutResumeDelays()
	near.Goroutines = 0
	if !slices.ContainsFunc(near.Entries, func(e FaultedTest) bool { return o.isRival(e.Name) }) {
		return
	}
	for _, stall := range o.ownStalls(near) {
		all := []placedFault{stall}
		alone := a.run(near.withOnly(all).withoutRivals(o.tests))
		stalled := alone.Test(near.Entries[stall.entry].Name)
		if a.testIn(alone).State != wire.Passed || stalled == nil || len(stalled.Stalls) == 0 {
			continue
		}
		for i, e := range near.Entries {
			if o.tests.rivalAround(e.Name, o.name) != o.tests[e.Name] {
				continue
			}
			ours := alone.Test(o.tests.rivalAround(o.name, e.Name).Name)
			delay := rounded(max(stalled.Stalls[0].At-ours.Resumed, 0)) + briefStall
			all = append(all, placedFault{engine.Fault{Point: wire.ParallelResume.String(), Delay: delay}, i})
		}
		suffices := o.acceptFirst(near.withOnly(all))
		if suffices {
			return
		}
	}
}

// ownStalls returns stalls at the last points of the suspect's goroutine, and at those where a schedule stalls the suspect.
func (o *overlapShrinker) ownStalls(s Schedule) (all []placedFault) {
	add := func(point string, entry int) {
		stall := placedFault{engine.Fault{Point: point, Delay: usualDelay}, entry}
		if len(all) < maxSingleStalls && !slices.Contains(all, stall) {
			all = append(all, stall)
		}
	}
	if summary := o.analysis.testIn(o.analysis.run(o.best)).Sync; summary != nil {
		const window = 4 // the very last point often follows the look that has failed
		latest := summary.Latest[max(len(summary.Latest)-window, 0):]
		for _, visit := range latest[:min(len(latest), window-1)] {
			add(visit.Point().String(), len(s.Entries)-1)
		}
	}
	for _, f := range slices.Backward(s.placedFaults()) {
		if suite.IsStall(f.Fault) && !o.isRival(s.Entries[f.entry].Name) {
			add(f.Point, f.entry)
		}
	}
	return all
}
