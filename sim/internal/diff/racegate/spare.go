package racegate

import (
	"context"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// spareLimits returns the limits of a search beyond the plans, which have taken some time, and whether such a search is due.
// It gets half of the remaining time, because the base has to judge its findings within the other half.
func spareLimits(limits findings.Limits, suites []*gatedSuite, took time.Duration) (spare findings.Limits, isDue bool) {
	dealt := 0
	var longestRun time.Duration
	for _, s := range suites {
		plan := s.report.ChangePlan
		if plan == nil || !plan.IsComplete || !s.hasNoObjection() {
			return spare, false
		}
		dealt = max(dealt, plan.Dealt)
		longestRun = max(longestRun, s.report.Yields[races.OfReference].Took)
	}
	spare = findings.Limits{Shard: limits.Shard, Shards: limits.Shards}
	if limits.Budget > 0 {
		spare.Budget = limits.Budget - dealt
		if spare.Budget < max(limits.Shards, 1) {
			return spare, false
		}
	}
	if limits.For > 0 {
		const leastRuns = 4 // a shorter search would hardly get beyond its run without faults
		spare.For = (limits.For - took) / 2
		if spare.For <= leastRuns*longestRun {
			return spare, false
		}
	}
	return spare, spare.Budget > 0 || spare.For > 0
}

// searchFurther gives the time or the budget that the plans have left to the other faults of the same suites. onBase bounds the
// comparisons with the base.
func (g *gate) searchFurther(ctx, onBase context.Context, built *gotest.BuiltSearch, suites []*gatedSuite, limits findings.Limits) error {
	console.Say(g.options.Stderr, "the change's plan is complete; searching the other faults")
	var heads []*suite.BuiltSuite
	for _, s := range suites {
		heads = append(heads, s.head)
	}
	reports, err := built.RunFurther(ctx, heads, limits)
	if err != nil {
		return err
	}
	for i, s := range suites {
		further := *s
		further.report = reports[i]
		if further.origins, err = s.judge.judge(onBase, further.report); err != nil {
			return err
		}
		s.include(&further)
	}
	return nil
}

// include adds what a further search of the suite has seen. What that search has not come to is no gap, because it had no plan.
func (s *gatedSuite) include(further *gatedSuite) {
	own := s.report
	seen := further.report
	for _, race := range seen.Races {
		i := slices.IndexFunc(own.Races, func(known *races.Race) bool { return known.ID == race.ID })
		origin, isJudged := further.origins[race.ID]
		switch {
		case i < 0:
			own.Races = append(own.Races, race)
		case isJudged && !origin.IsOld():
			own.Races[i] = race
		default:
			continue
		}
		if isJudged {
			s.origins[race.ID] = origin
		}
	}
	if seen.Rounds == 0 {
		return
	}
	own.Rounds += seen.Rounds
	own.Inherited = append(own.Inherited, seen.Inherited...)
	own.Searched = slices.Compact(slices.Sorted(slices.Values(slices.Concat(own.Searched, seen.Searched))))
	own.NoVerdict = seen.NoVerdict
	own.Stuck = seen.Stuck
	own.FirstStuck = seen.FirstStuck
	own.Unsettled = seen.Unsettled
	own.Unrepeatable = seen.Unrepeatable
	own.OutsideTests = seen.OutsideTests
	for _, excused := range seen.Excused {
		own.Excused = races.WithFailed(own.Excused, excused)
	}
}
