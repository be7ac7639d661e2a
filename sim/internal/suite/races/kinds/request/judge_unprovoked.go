package request

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// otherOrders is how many other orders of goroutines a test gets that fails in the usual one.
const otherOrders = 6

// controlOrders judges a test without requests that fails alone and without any fault. Stock Go runs its goroutines in other
// orders, so the test may well pass there.
func controlOrders(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	for n := uint64(1); n <= otherOrders; n++ {
		other := races.Schedule{Seed: a.Schedule.Seed + n, Goroutines: n, Entries: a.Schedule.Entries}
		test := a.TestIn(a.Run(other))
		if a.GetsFurther(test) {
			return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"it needs no delay, and passes with another order of goroutines, selects and maps"}}
		}
	}
	return analysis.ControlVerdict{Excuse: "it fails whatever the timing"}
}

// controlUnprovoked judges a test that fails alone and without any fault. That is a race only if waiting or another order cures it.
func controlUnprovoked(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	if len(a.Operations()) == 0 {
		return controlOrders(a)
	}
	if patient := a.TestIn(a.Run(a.Paused(a.Schedule, planning.UsualDelay))); a.GetsFurther(patient) {
		return a.BlameTest(runquery.FailedRead(a.Failing), patient, analysis.CuredBy(planning.UsualDelay))
	}
	if v, ok := controlEarlyReads(a, a.Schedule, a.Failing, nil, planning.UsualDelay); ok {
		return v
	}
	order := analysis.CuringOrder(a)
	if len(order.Loops) > 0 {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"it needs no delay, and passes with another order of maps"}}
	}
	return analysis.ControlVerdict{Excuse: "it fails whatever the timing"}
}
