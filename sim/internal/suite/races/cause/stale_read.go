package cause

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// EvidentCulprits returns the culprits that a failure of a round shows without a control run, or nil. Only watches
// are late, and the test fails at a stale read or right after the conflict that the read causes.
func EvidentCulprits(t *suite.TestRun) []string {
	faulted := runquery.Filter(t.Operations, runquery.HasFault)
	hasOnlyLateWatches := len(faulted) == len(t.Faults) && runquery.HoldsForAll(faulted, runquery.FeedsCache)
	read, event := runquery.StaleRead(t, t.Operations)
	if !hasOnlyLateWatches || read == nil || runquery.FailsInPoll(t) {
		return nil
	}
	const longestRetry = time.Second
	failsBeforeEvent := event.At == 0 || t.End <= event.At
	failsAfterRetry := runquery.CausesConflict(t, read) && t.End-event.At < longestRetry
	if !failsBeforeEvent && !failsAfterRetry {
		return nil
	}
	return culpritsOfStaleRead(t, read, event)
}

// explainStaleRead makes the test's line that leads to a stale read the cause, unless the race names that read already.
func explainStaleRead(a *analysis.FailureAnalysis, r *races.Race, v classify.Verdict) {
	read, event := v.StaleRead.Read, v.StaleRead.Event
	r.Culprits = culpritsOfStaleRead(a.Failing, read, event)
	if slices.ContainsFunc(r.Sides, func(s races.RaceSide) bool { return s.Point == read.Point.String() }) {
		return
	}
	r.Sides = a.SidesOf(read, event)
	r.Cause = lineOfTest(read)
	r.Evidence = v.Evidence
}

// lineOfTest returns the innermost line in a test file that leads to an operation, or else the innermost of all.
func lineOfTest(o *suite.Operation) wire.StackLine {
	return o.Stack[max(slices.IndexFunc(o.Stack, wire.StackLine.InTestFile), 0)]
}

// culpritsOfStaleRead names the line of a read. If the test has missed its own write, the result also names the test's file:
// the tests of one file share their client, so one client without a cache cures all their reads of that kind, and all
// their reads through that line.
func culpritsOfStaleRead(test *suite.TestRun, read, event *suite.Operation) []string {
	culprits := []string{fmt.Sprintf("cached read of %s at %s", read.Object.Kind, read.Stack[0])}
	if w := runquery.MissedWrite(test.Operations, read, event); w != nil && w.ByTest() {
		outermost := read.Stack[len(read.Stack)-1]
		culprits = append(culprits, fmt.Sprintf("cached reads of the test's own writes of %s in %s", read.Object.Kind, outermost.File))
		culprits = append(culprits, fmt.Sprintf("cached reads of the test's own writes at %s for %s", read.Stack[0], outermost.File))
	}
	return culprits
}
