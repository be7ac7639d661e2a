package replay

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
)

// judgeTimeout completes the replay of a timeout whose saved schedule passes. The saved delay only just suffices, so any
// edit might let it pass, and the test must also tolerate a quarter more. Longer delays, or the same delay at other
// operations, would make a correct test time out.
func judgeTimeout(t *loop.T, s *replayer, r Replayed) Replayed {
	if len(r.Unapplied) > 0 {
		r.Outcome = similar.Untested
		return r
	}
	longer := r.Race.Schedule.WithDelays(func(d time.Duration) time.Duration { return (d * 5 / 4).Round(time.Millisecond) })
	result := s.runner.One(t, s.runner.Suite.Case(longer.Seed, longer.Plan()))
	if !races.IsConclusive(result, longer) || result.Test(longer.Last().Name) == nil {
		return r
	}
	r.Tried = 1
	failure := result.Test(longer.Last().Name).Failure
	if failure != nil && races.FailsInSavedFile(failure, &r.Race.Failure) {
		r.Failed = 1
		return r.failing(similar.FailsNearby, longer, failure)
	}
	r.Other = failure
	if failure != nil {
		r.noteUnexcused(analysis.OfSchedule(t, s.runner, longer, result))
	}
	r.LongestDelay = longer.LongestDelay()
	r.Outcome = similar.Passes
	return r
}
