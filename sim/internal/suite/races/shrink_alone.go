package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// seedsAlone is how many seeds retryAlone tries.
const seedsAlone = 8

// retryAlone removes the earlier tests from a shrunk schedule, if its faults suffice without them. An earlier test often
// only shifts the random choices of later ones. The many faults of a round seldom survive such a shift, but a few do.
func retryAlone(a *analysis) {
	earlier := a.schedule.Entries[:len(a.schedule.Entries)-1]
	parents := slices.DeleteFunc(slices.Clone(earlier), func(e FaultedTest) bool { return !slices.Contains(a.failing.Parents, e.Name) })
	if len(parents) == len(earlier) || len(a.siblingsIn(earlier)) > 0 || newOverlapShrinker(a) != nil {
		return
	}
	alone := a.schedule.withEntries(parents, []FaultedTest{a.schedule.Last()})
	if len(alone.Faults()) == 0 || len(alone.Faults()) < len(a.schedule.Faults()) {
		return
	}
	for n := range uint64(seedsAlone) {
		s := alone.reseeded(n)
		withoutFaults := a.testIn(a.run(s.withoutFaults()))
		if withoutFaults.State != wire.Passed { // the test builds on an earlier one
			return
		}
		suffices := a.adoptIfFails(s)
		if suffices {
			return
		}
	}
}
