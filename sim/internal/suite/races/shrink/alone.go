package shrink

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// seedsAlone is how many seeds RetryAlone tries.
const seedsAlone = 8

// RetryAlone removes the earlier tests from a shrunk schedule, if its faults suffice without them. An earlier test often
// only shifts the random choices of later ones. The many faults of a round seldom survive such a shift, but a few do.
func RetryAlone(a *analysis.FailureAnalysis) {
	earlier := a.Schedule.Entries[:len(a.Schedule.Entries)-1]
	parents := slices.DeleteFunc(slices.Clone(earlier), func(e races.FaultedTest) bool { return !slices.Contains(a.Failing.Parents, e.Name) })
	if len(parents) == len(earlier) || len(a.SiblingsIn(earlier)) > 0 || newOverlapShrinker(a) != nil {
		return
	}
	alone := a.Schedule.WithEntries(parents, []races.FaultedTest{a.Schedule.Last()})
	if len(alone.Faults()) == 0 || len(alone.Faults()) < len(a.Schedule.Faults()) {
		return
	}
	for n := range uint64(seedsAlone) {
		s := alone.Reseeded(n)
		withoutFaults := a.TestIn(a.Run(s.WithoutFaults()))
		if withoutFaults.State != wire.Passed { // the test builds on an earlier one
			return
		}
		suffices := a.AdoptIfFails(s)
		if suffices {
			return
		}
	}
}
