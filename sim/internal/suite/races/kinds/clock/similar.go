package clock

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxSimilarClockFaults is how many clock trials replace the faults of one test in a replay.
const maxSimilarClockFaults = 12

// similarClockFaults returns the schedules that resemble one with faults of the clock. An edit moves the readings, so the faults
// are aimed anew, as in a search. r has surveyed the schedule's tests without faults.
func similarClockFaults(saved races.Schedule, r *suite.SuiteResult) (all []races.Schedule) {
	for i, e := range saved.Entries {
		k := slices.IndexFunc(e.Faults, suite.IsOfClock)
		test := r.Test(e.Name)
		if k < 0 || test == nil {
			continue
		}
		point, _ := wire.ParseClockPoint(e.Faults[k].Point)
		isBoundary := point.Event.Period() > 0
		trials := slices.DeleteFunc(clockTrialsOf(test, map[wire.StackLine]bool{}), func(t clockTrial) bool {
			return t.endsDay() || isBoundary != (t.faults[0].Event.Period() > 0)
		})
		distance := func(t clockTrial) int {
			if t.faults[0].Reading.Name == point.Reading.Name {
				return 0
			}
			return 1
		}
		slices.SortStableFunc(trials, func(a, b clockTrial) int { return distance(a) - distance(b) })
		for _, t := range trials[:min(len(trials), maxSimilarClockFaults)] {
			similar := saved.WithFaults(i, t.schedule())
			if isBoundary {
				similar = withBoundary(similar, point.Event)
			}
			all = append(all, similar)
		}
	}
	return all
}
