package classify

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxLoops is the most loops that a finding names, and maxLoopRuns bounds the runs that single them out.
const maxLoops, maxLoopRuns = 3, 32

// A MapOrder holds the few loops over maps whose order decides a failure.
type MapOrder struct{ Loops []wire.MapLoop }

// judgeMapOrder needs a test that passes if only those loops have another order, and that their order alone can fail.
func judgeMapOrder(a *analysis.FailureAnalysis, _ analysis.ControlVerdict) (_ Verdict, holds bool) {
	loops := decisiveLoops(a)
	if len(loops) == 0 {
		return Verdict{}, false
	}
	v := testRace("the test passes if only that order changes, so sort the keys, or let the test accept any order")
	if races.ChangesTiming(a.Schedule) {
		if !failsInSomeOrder(a, loops) {
			return Verdict{}, false
		}
		v.Evidence = append(v.Evidence, "the order alone makes it fail, without any change of the timing")
	}
	if !loops[0].Line.InTestFile() {
		v.Class = races.ControllerBug
	}
	v.MapOrder = &MapOrder{Loops: loops}
	return v, true
}

// decisiveLoops returns the fewest loops with whose other order the smallest schedule passes, or nil.
func decisiveLoops(a *analysis.FailureAnalysis) []wire.MapLoop {
	order := analysis.CuringOrder(a)
	runs := 0
	cures := func(some []wire.MapLoop) bool {
		runs++
		if runs > maxLoopRuns {
			return false
		}
		result := analysis.RunInOrder(a, a.Schedule, wire.FixedMapOrder{Slot: order.Slot, Loops: some})
		return a.GetsFurther(a.TestIn(result))
	}
	loops := order.Loops
	own := slices.DeleteFunc(slices.Clone(loops), func(loop wire.MapLoop) bool { return loop.Library != "" })
	if len(own) > 0 && len(own) < len(loops) { // each request has many loops in libraries
		ownSuffice := cures(own)
		if ownSuffice {
			loops = own
		}
	}
	loops = faults.Fewest(loops, cures)
	if a.IsCutShort || runs > maxLoopRuns || len(loops) > maxLoops {
		return nil
	}
	return loops
}

// failsInSomeOrder reports whether some loops give the failure without faults, and in the usual order of goroutines.
func failsInSomeOrder(a *analysis.FailureAnalysis, loops []wire.MapLoop) bool {
	calm := a.Schedule.WithoutFaults()
	calm.Goroutines = 0
	for slot := uint64(1); slot < analysis.MapSlots; slot++ { // slot 0 has cured the failure
		result := analysis.RunInOrder(a, calm, wire.FixedMapOrder{Slot: slot, Loops: loops})
		if a.FailsAgain(a.TestIn(result)) {
			return true
		}
	}
	return false
}
