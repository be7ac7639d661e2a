package races

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// explainStaleRead reports whether a test fails because it reads from a cache that lacks a late event, as when it calls a
// method of a reconciler. If so, the test's line that leads to that read becomes the cause.
func explainStaleRead(a *analysis, r *Race) bool {
	read, event := staleRead(a.failing, a.operations())
	if r.Class == ControllerBug || read == nil {
		return false
	}
	patient := a.testIn(a.run(pausedBefore(read, a.schedule, a.result)))
	if !a.getsFurther(patient) {
		return false
	}
	r.Culprits = culpritsOfStaleRead(a.failing, read, event)
	isNamed := slices.ContainsFunc(r.Sides, func(s Contender) bool { return s.Point == read.Point.String() })
	if isNamed {
		return true
	}
	r.Class = TestRace
	r.Sides = a.sidesOf(read, event)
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
	late := filter(run, func(o *suite.Operation) bool { return feedsCache(o) && hasFault(o) })
	missedBy := func(read *suite.Operation) *suite.Operation {
		return first(late, func(e *suite.Operation) bool {
			isUndelivered := e.At == 0 || e.At > read.At
			isPending := e.Raised <= read.At && isUndelivered
			hidesChange := e.IsEvent() || missedWrite(run, read, e) != nil
			return isPending && hidesChange && overlaps(e.Object, read.Object)
		})
	}
	reads := filter(test.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb == suite.VerbRead && len(o.Stack) > 0 })
	for _, o := range reads {
		if missedBy(o) == nil {
			continue
		}
		final := last(reads, fromSameLines(o))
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

// feedsCache matches the operations whose delay makes a cache stale.
func feedsCache(o *suite.Operation) bool { return o.IsEvent() || o.Point.Verb == "watch" }

// missedWrite returns the write that a late event or watch request hides from a read, or nil.
func missedWrite(run []*suite.Operation, read, late *suite.Operation) *suite.Operation {
	if late.IsEvent() {
		return writerOf(run, late)
	}
	return last(run, func(w *suite.Operation) bool {
		return changesState(w) && w.At >= late.Raised && w.At <= read.At && overlaps(w.Object, read.Object)
	})
}

// causesConflict reports whether the test's next operation after a read is a write to that object which gets a conflict.
func causesConflict(test *suite.TestRun, read *suite.Operation) bool {
	next := first(test.Operations[slices.Index(test.Operations, read)+1:], byTest)
	return next != nil && next.Status == http.StatusConflict && overlaps(next.Object, read.Object)
}

// pausedBefore makes the tests outwait all delays at their last write before a read, because a cache's read takes no fault.
// That write may be an earlier test's. r is the run of s.
func pausedBefore(read *suite.Operation, s Schedule, r *suite.SuiteResult) Schedule {
	isEarlierWrite := func(o *suite.Operation) bool { return isTestWrite(o) && o.Raised < read.At }
	for i, e := range slices.Backward(s.Entries) {
		test := r.Test(e.Name)
		if test == nil {
			continue
		}
		if w := last(test.Operations, isEarlierWrite); w != nil {
			return s.withIn(i, engine.Fault{Point: w.Point.String(), Effect: fault.LateReply(s.totalDelay() + usualDelay)})
		}
	}
	return s
}
