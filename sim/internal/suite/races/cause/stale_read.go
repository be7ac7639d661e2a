package cause

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// EvidentCulprits returns the culprits that a failure of a round shows without a control run, or nil. Only watches
// are late, and the test fails at a stale read or right after the conflict that the read causes.
func EvidentCulprits(t *suite.TestRun) []string {
	faulted := runquery.Filter(t.Operations, runquery.HasFault)
	hasOnlyLateWatches := len(faulted) == len(t.Faults) && runquery.HoldsForAll(faulted, runquery.FeedsCache)
	read, event := staleRead(t, t.Operations)
	if !hasOnlyLateWatches || read == nil || runquery.FailsInPoll(t) {
		return nil
	}
	const longestRetry = time.Second
	failsBeforeEvent := event.At == 0 || t.End <= event.At
	failsAfterRetry := causesConflict(t, read) && t.End-event.At < longestRetry
	if !failsBeforeEvent && !failsAfterRetry {
		return nil
	}
	return culpritsOfStaleRead(t, read, event)
}

// explainStaleRead reports whether a test fails because it reads from a cache that lacks a late event, as when it calls a
// method of a reconciler. If so, the test's line that leads to that read becomes the cause.
func explainStaleRead(a *analysis.FailureAnalysis, r *races.Race) bool {
	read, event := staleRead(a.Failing, a.Operations())
	if r.Class == races.ControllerBug || read == nil {
		return false
	}
	patient := a.TestIn(a.Run(pausedBefore(read, a.Schedule, a.Result)))
	if !a.GetsFurther(patient) {
		return false
	}
	r.Culprits = culpritsOfStaleRead(a.Failing, read, event)
	isNamed := slices.ContainsFunc(r.Sides, func(s races.RaceSide) bool { return s.Point == read.Point.String() })
	if isNamed {
		return true
	}
	r.Class = races.TestRace
	r.Sides = a.SidesOf(read, event)
	r.Cause = read.Stack[max(slices.IndexFunc(read.Stack, wire.StackLine.InTestFile), 0)]
	r.Evidence = []string{"the test passes if it waits before that read, so wait until the cached client sees the change, or use a client without a cache"}
	return true
}

// culpritsOfStaleRead names the line of a read. If the test has missed its own write, the result also names the test's file:
// the tests of one file share their client, so one client without a cache cures all their reads of that kind, and all
// their reads through that line.
func culpritsOfStaleRead(test *suite.TestRun, read, event *suite.Operation) []string {
	culprits := []string{fmt.Sprintf("cached read of %s at %s", read.Object.Kind, read.Stack[0])}
	if w := missedWrite(test.Operations, read, event); w != nil && w.ByTest() {
		outermost := read.Stack[len(read.Stack)-1]
		culprits = append(culprits, fmt.Sprintf("cached reads of the test's own writes of %s in %s", read.Object.Kind, outermost.File))
		culprits = append(culprits, fmt.Sprintf("cached reads of the test's own writes at %s for %s", read.Stack[0], outermost.File))
	}
	return culprits
}

// staleRead returns a test's first read from a cache that lacks a late event of the object, and that event, or the late
// watch request that would have brought it. A read does not count if its line polls until the event has come, unless the read
// causes a conflict and there is no other. run has the operations of the earlier tests too.
func staleRead(test *suite.TestRun, run []*suite.Operation) (read, event *suite.Operation) {
	late := runquery.Filter(run, func(o *suite.Operation) bool { return runquery.FeedsCache(o) && runquery.HasFault(o) })
	missedBy := func(read *suite.Operation) *suite.Operation {
		return runquery.First(late, func(e *suite.Operation) bool {
			isUndelivered := e.At == 0 || e.At > read.At
			isPending := e.Raised <= read.At && isUndelivered
			hidesChange := e.IsEvent() || missedWrite(run, read, e) != nil
			return isPending && hidesChange && runquery.MayBeSameObject(e.Object, read.Object)
		})
	}
	reads := runquery.Filter(test.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb == suite.VerbRead && len(o.Stack) > 0 })
	for _, o := range reads {
		if missedBy(o) == nil {
			continue
		}
		final := runquery.Last(reads, runquery.FromSameLines(o))
		if missed := missedBy(final); missed != nil {
			return final, missed
		}
	}
	for _, o := range reads {
		if missed := missedBy(o); missed != nil && causesConflict(test, o) {
			return o, missed
		}
	}
	return nil, nil
}

// missedWrite returns the write that a late event or watch request hides from a read, or nil.
func missedWrite(run []*suite.Operation, read, late *suite.Operation) *suite.Operation {
	if late.IsEvent() {
		return runquery.WriterOf(run, late)
	}
	return runquery.Last(run, func(w *suite.Operation) bool {
		return runquery.ChangesState(w) && w.At >= late.Raised && w.At <= read.At && runquery.MayBeSameObject(w.Object, read.Object)
	})
}

// causesConflict reports whether the test's next operation after a read is a write to that object which gets a conflict.
func causesConflict(test *suite.TestRun, read *suite.Operation) bool {
	next := runquery.First(test.Operations[slices.Index(test.Operations, read)+1:], runquery.ByTest)
	return next != nil && next.Status == http.StatusConflict && runquery.MayBeSameObject(next.Object, read.Object)
}

// pausedBefore makes the tests outwait all delays at their last write before a read, because a cache's read takes no fault.
// That write may be an earlier test's. r is the run of s.
func pausedBefore(read *suite.Operation, s races.Schedule, r *suite.SuiteResult) races.Schedule {
	isEarlierWrite := func(o *suite.Operation) bool { return runquery.IsTestWrite(o) && o.Raised < read.At }
	for i, e := range slices.Backward(s.Entries) {
		test := r.Test(e.Name)
		if test == nil {
			continue
		}
		if w := runquery.Last(test.Operations, isEarlierWrite); w != nil {
			return s.WithFaultIn(i, engine.Fault{Point: w.Point.String(), Effect: fault.LateReply(s.TotalDelay() + planning.UsualDelay)})
		}
	}
	return s
}
