package analysis

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// SidesOf describes operations, of which some may be nil or equal, in the order in which the failing run has executed them.
func (a *FailureAnalysis) SidesOf(racing ...*suite.Operation) (sides []races.RaceSide) {
	run := a.Operations()
	isOfOtherRun := func(o *suite.Operation) bool { return !o.ByTest() && !slices.Contains(run, o) }
	timeOf := func(o *suite.Operation) time.Duration {
		if o.At == 0 || isOfOtherRun(o) {
			return math.MaxInt64
		}
		return o.At
	}
	racing = slices.Compact(runquery.Filter(racing, func(o *suite.Operation) bool { return o != nil }))
	slices.SortStableFunc(racing, func(a, b *suite.Operation) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	for _, o := range racing {
		side := runquery.SideOf(run, o)
		for _, t := range a.Result.Tests {
			// The operation may be that of a control run, which has the same points.
			hasCounterpart := t == a.Failing && !slices.Contains(run, o) && runquery.First(t.Operations, runquery.At(o.Point)) != nil
			if slices.Contains(t.Operations, o) || hasCounterpart {
				side.Test, side.Point = t.Name, o.Point.String()
			}
		}
		sides = append(sides, side)
	}
	return sides
}

// Relocate corrects the points of sides when the schedule has changed since the run before. With a shorter delay, a test
// polls less often, for example. A point that has moved becomes the nearest one from the same lines.
func (a *FailureAnalysis) Relocate(sides []races.RaceSide, before *suite.SuiteResult) {
	for i := range sides {
		side := &sides[i]
		then, now := before.Test(side.Test), a.Result.Test(side.Test)
		_, isStall := wire.ParseSyncPoint(side.Point)
		if side.Point == "" || now == nil || isStall {
			continue
		}
		old := runquery.First(then.Operations, func(o *suite.Operation) bool { return o.Point.String() == side.Point })
		twins := runquery.Filter(now.Operations, func(o *suite.Operation) bool {
			return old != nil && runquery.Named(old.Point)(o) && slices.Equal(o.Stack, old.Stack)
		})
		if len(twins) == 0 {
			side.Test, side.Point = "", ""
			continue
		}
		distance := func(o *suite.Operation) int { return max(o.Point.N-old.Point.N, old.Point.N-o.Point.N) }
		side.Point = slices.MinFunc(twins, func(a, b *suite.Operation) int { return distance(a) - distance(b) }).Point.String()
	}
}
