package classify

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// judgeDeadlock needs goroutines that wait for each other, or a wait that the run without faults lacks.
func judgeDeadlock(a *analysis.FailureAnalysis) (analysis.ControlVerdict, bool) {
	d := runquery.DecisiveDeadlock(a.Failing.Failure, a.Schedule)
	if d == nil {
		return analysis.ControlVerdict{}, false
	}
	v := analysis.ControlVerdict{Class: classOfDeadlock(d)}
	plain := a.TestIn(a.Reference())
	holderMayGoOn := d.Shape == wire.BlockedHolder && !d.IsHang
	switch passes := a.GetsFurther(plain); {
	case passes && len(a.Schedule.Faults()) > 0:
		v.Evidence = []string{"the test passes without the stall"}
	case passes:
		v.Evidence = []string{analysis.NeedsOnlyChance}
	case d.Shape == wire.NoLock || holderMayGoOn: // it may wait for something that the run lacks
		return analysis.ControlVerdict{}, false
	}
	return v, true
}

// classOfDeadlock goes by the files of the waits.
func classOfDeadlock(d *wire.Deadlock) races.RaceClass {
	if d.Shape == wire.NoLock {
		// The goroutine that should end the wait is unknown. It may have exited, and may have run any code.
		isAmongTests := runquery.HoldsForAll(d.Waits, func(w wire.GoroutineWait) bool { return runquery.IsInTestFile(w.GoroutinePlace) })
		if isAmongTests && len(d.Waits) > 1 {
			return races.TestRace
		}
		return races.Undecided
	}
	causes := runquery.CausesOf(d)
	isUnderTest := func(p wire.GoroutinePlace) bool { return runquery.InCodeUnderTest(p.Stack) }
	switch {
	case runquery.HoldsForAll(causes, runquery.IsInTestFile):
		return races.TestRace
	case slices.ContainsFunc(causes, isUnderTest) && !slices.ContainsFunc(causes, runquery.IsInTestFile):
		return races.ControllerBug
	}
	return races.Undecided
}
