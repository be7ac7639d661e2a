package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

// replays holds the verdicts of one scenario on both revisions. base.Run is nil if the base rejects the scenario.
type replays struct {
	base, head similar.ScenarioReplay
}

// searchNearby tries similar schedules on each revision that passes the scenario with the index i. before and after are the
// runs as written, and before is nil if the base rejects the scenario.
func (p *pair) searchNearby(i int, before, after *run.Result) replays {
	var r replays
	var bug *similar.KnownBug
	if before != nil {
		r.base = p.base.searchNearby(i, before, nil)
		bug = bugIn(r.base.Run)
	}
	r.head = p.head.searchNearby(i, after, bug)
	return r
}

// bugIn returns nil if no check of a run objects to the operator.
func bugIn(r *run.Result) *similar.KnownBug {
	checks := slices.DeleteFunc(r.Failed(), cause.IsAboutScenario)
	if len(checks) == 0 {
		return nil
	}
	return &similar.KnownBug{Checks: checks, Unapplied: r.Unapplied}
}

func (s *side) searchNearby(i int, asWritten *run.Result, bug *similar.KnownBug) similar.ScenarioReplay {
	return similar.Search(asWritten, bug, func(sc *run.LoadedScenario) *run.Result { return s.judge(i, sc, asWritten.Seed) })
}

// outcome says what the replays show about a fix.
func (r replays) outcome() outcome {
	if r.base.Run == nil {
		return unfit
	}
	found := judge(r.base.Run, r.head.Run)
	switch here := r.head.Status(); {
	case found == redOnBoth && here == similar.FailsNearby:
		return redNearby
	case found == proven && here == similar.Untested:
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
