package analysis

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// MapSlots is the number of slots of a small map, and so the most orders that it has.
	MapSlots = 8
	// curingSlots is how many orders a test without faults gets to pass.
	curingSlots = 3
)

// RunInOrder runs a schedule in which some loops over maps have a fixed order.
func RunInOrder(a *FailureAnalysis, s races.Schedule, order wire.FixedMapOrder) *suite.SuiteResult {
	return a.RunChanged(s, func(c *suite.Invocation) { c.Plan.MapOrder = &order })
}

// CuringOrder returns an order of all loops with which the smallest schedule passes. It has no loops if none was found.
func CuringOrder(a *FailureAnalysis) wire.FixedMapOrder {
	for slot := range uint64(curingSlots) {
		result := RunInOrder(a, a.Schedule, wire.FixedMapOrder{Slot: slot, All: true})
		if a.GetsFurther(a.TestIn(result)) {
			return wire.FixedMapOrder{Slot: slot, Loops: result.MapLoops}
		}
		if len(result.MapLoops) == 0 || races.ChangesTiming(a.Schedule) { // most such failures are races, which should pay only one run
			break
		}
	}
	return wire.FixedMapOrder{}
}
