package stall

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// evidenceOfTestRace returns the observation that makes a lasting stall a race of the test, or "". passing is the surveyed
// test without faults.
func evidenceOfTestRace(a *analysis.FailureAnalysis, stalls []wire.AppliedStall, passing *suite.TestRun) string {
	if runquery.HoldsForAll(stalls, isInTestCodeOnly) {
		return "only a goroutine of the test is late, outside the code under test: the test relies on that goroutine's speed"
	}
	if len(stalls) > 1 || !stallsOnlyTest(stalls) {
		return ""
	}
	// The test has stalled within the code under test. If it also fails after a stall at the start of a call, the
	// failure needs no interleaving within a call.
	for _, start := range callStarts(stalls[0], a.Failing, passing) {
		moved := fault.Schedule{{Point: start.Point().String(), Delay: stalls[0].Delay}}
		fails := a.Fails(a.Schedule.WithoutFaults().WithFaults(len(a.Schedule.Entries)-1, moved))
		if fails {
			return "the test fails if it is merely late for its call at " + testLines(start.Stack)[0].String() + ": it relies on being faster than a goroutine or a timer"
		}
	}
	return ""
}

// isInTestCodeOnly is false for a test's callback that the code under test calls.
func isInTestCodeOnly(s wire.AppliedStall) bool {
	isStartedByTest := s.OnTest || s.Verb == wire.SyncStart || s.Creator.InTestFile()
	return s.IsOwn && isStartedByTest && len(s.Stack) > 0 && len(testLines(s.Stack)) == len(s.Stack)
}

// testLines returns the outermost lines of a stack that are in test files. They identify one call of the code under test.
func testLines(stack []wire.StackLine) []wire.StackLine {
	i := len(stack)
	for i > 0 && stack[i-1].InTestFile() {
		i--
	}
	return stack[i:]
}

// callStarts returns the first point of the call in which the test has stalled, and those of its last calls before the failure.
func callStarts(stall wire.AppliedStall, failing, passing *suite.TestRun) (starts []wire.SyncVisit) {
	if failing.Sync == nil || passing.Sync == nil {
		return nil
	}
	for _, p := range passing.Sync.Places {
		if p.OnTest && len(p.Visits) > 0 && slices.Equal(testLines(p.Stack), testLines(stall.Stack)) {
			starts = append(starts, wire.SyncVisit{SyncPlace: p.SyncPlace, N: p.Visits[0].N})
			break
		}
	}
	latest := failing.Sync.Latest
	for i := len(latest) - 1; i > 0; i-- {
		if !slices.Equal(testLines(latest[i].Stack), testLines(latest[i-1].Stack)) {
			starts = append(starts, latest[i])
		}
	}
	return slices.DeleteFunc(starts, func(v wire.SyncVisit) bool {
		followsGoStatement := v.Verb == wire.SyncStart || v.Verb == wire.SyncSpawn
		return followsGoStatement || len(testLines(v.Stack)) == 0
	})
}
