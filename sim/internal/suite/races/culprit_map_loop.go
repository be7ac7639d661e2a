package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

const (
	// mapSlots is the number of slots of a small map, and so the most orders that it has.
	mapSlots = 8
	// curingSlots is how many orders a test without faults gets to pass.
	curingSlots = 3
	// maxLoops is the most loops that a finding names, and maxLoopRuns bounds the runs that single them out.
	maxLoops    = 3
	maxLoopRuns = 32
)

// explainMapLoop reports whether the order of a few loops over maps decides a failure. If so, they become its cause.
func explainMapLoop(a *analysis, r *Race) bool {
	loops := decisiveLoops(a)
	if len(loops) == 0 {
		return false
	}
	evidence := []string{"the test passes if only that order changes, so sort the keys, or let the test accept any order"}
	if changesTiming(a.schedule) {
		needsOnlyOrder := failsInSomeOrder(a, loops)
		if !needsOnlyOrder {
			return false
		}
		evidence = append(evidence, "the order alone makes it fail, without any change of the timing")
	}
	r.Evidence = evidence
	r.Sides = nil
	for _, loop := range loops {
		line := loop.Line
		line.File = a.search.Suite.Module.Relative(line.File)
		text := "a loop visits a map in random order"
		if loop.Library != "" {
			text = loop.Library + " visits a map in random order, for the call"
		}
		r.Sides = append(r.Sides, Contender{Text: text, Stack: []wire.StackLine{line}})
	}
	r.Cause = r.Sides[0].Stack[0]
	r.Sides = append(r.Sides, failedAssertion(r))
	r.Class = ControllerBug
	if r.Cause.InTestFile() {
		r.Class = TestRace
	}
	if len(loops) == 1 { // otherwise, fixing one loop would not cure this failure
		r.Culprits = []string{"map loop at " + r.Cause.String()}
	}
	return true
}

// changesTiming reports whether a schedule has more than a seed. The order of a map depends on the virtual time, so a
// delay may fail a test only because it draws another order.
func changesTiming(s Schedule) bool { return len(s.Faults()) > 0 || s.Goroutines != 0 }

func runInOrder(a *analysis, s Schedule, order wire.FixedMapOrder) *suite.SuiteResult {
	return a.runChanged(s, func(c *suite.Invocation) { c.Plan.MapOrder = &order })
}

// curingOrder returns an order of all loops with which the smallest schedule passes. It has no loops if none was found.
func curingOrder(a *analysis) wire.FixedMapOrder {
	for slot := range uint64(curingSlots) {
		result := runInOrder(a, a.schedule, wire.FixedMapOrder{Slot: slot, All: true})
		if a.getsFurther(a.testIn(result)) {
			return wire.FixedMapOrder{Slot: slot, Loops: result.MapLoops}
		}
		if len(result.MapLoops) == 0 || changesTiming(a.schedule) { // most such failures are races, which should pay only one run
			break
		}
	}
	return wire.FixedMapOrder{}
}

// decisiveLoops returns the fewest loops with whose other order the smallest schedule passes, or nil.
func decisiveLoops(a *analysis) []wire.MapLoop {
	order := curingOrder(a)
	runs := 0
	cures := func(some []wire.MapLoop) bool {
		runs++
		if runs > maxLoopRuns {
			return false
		}
		result := runInOrder(a, a.schedule, wire.FixedMapOrder{Slot: order.Slot, Loops: some})
		return a.getsFurther(a.testIn(result))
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
	if a.isCutShort || runs > maxLoopRuns || len(loops) > maxLoops {
		return nil
	}
	return loops
}

// failsInSomeOrder reports whether some loops give the failure without faults, and in the usual order of goroutines.
func failsInSomeOrder(a *analysis, loops []wire.MapLoop) bool {
	calm := a.schedule.withoutFaults()
	calm.Goroutines = 0
	for slot := uint64(1); slot < mapSlots; slot++ { // slot 0 has cured the failure
		result := runInOrder(a, calm, wire.FixedMapOrder{Slot: slot, Loops: loops})
		if a.failsAgain(a.testIn(result)) {
			return true
		}
	}
	return false
}
