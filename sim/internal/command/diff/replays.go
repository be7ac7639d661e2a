package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
)

// replays holds the verdicts of one scenario on both revisions. base.Run is nil if the base rejects the scenario.
type replays struct {
	base, head nearby.ScenarioReplay
}

// searchNearby tries similar schedules on each revision that passes the scenario with the index i without one of its faults.
// before and after are the runs as written, and before is nil if the base rejects the scenario.
func (p *pair) searchNearby(i int, before, after *run.Result) replays {
	var r replays
	var bug []string
	if before != nil {
		r.base = p.base.searchNearby(i, before, nil)
		bug = slices.DeleteFunc(r.base.Run.Failed(), cause.IsAboutScenario)
	}
	appliedOnBase := func(point string) bool { return !slices.Contains(r.base.Run.Unapplied, point) }
	if len(bug) > 0 && !slices.ContainsFunc(after.Unapplied, appliedOnBase) { // the bug needs none of the missing faults
		r.head = nearby.ScenarioReplay{Run: after}
		return r
	}
	r.head = p.head.searchNearby(i, after, bug)
	return r
}

func (s *side) searchNearby(i int, asWritten *run.Result, bug []string) nearby.ScenarioReplay {
	return nearby.Search(asWritten, bug, func(sc *run.Story) *run.Result { return s.judge(i, sc, asWritten.Seed) })
}

// outcome says what the replays show about a fix.
func (r replays) outcome() outcome {
	if r.base.Run == nil {
		return unfit
	}
	found := judge(r.base.Run, r.head.Run)
	switch {
	case found == redOnBoth && r.head.FailsNearby():
		return redNearby
	case found == proven && r.head.UntestedFault() != nil:
		return notExercisedHere
	}
	return found
}

// remarks says which similar schedules were tried.
func (r replays) remarks() []string {
	var lines []string
	if r.base.FailsNearby() {
		lines = append(lines, "on the base, "+r.base.Remarks()[0])
	}
	for _, remark := range r.head.Remarks() {
		lines = append(lines, "here, "+remark)
	}
	return lines
}
