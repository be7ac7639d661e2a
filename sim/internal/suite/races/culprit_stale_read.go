package races

import (
	"fmt"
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
	r.Culprits = []string{fmt.Sprintf("cached read of %s at %s", read.Object.Kind, read.Stack[0])}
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

// staleRead returns a test's first read from a cache that lacks a late event of the object, and that event. A read does not
// count if its line polls until the event has come. run has the operations of the earlier tests too.
func staleRead(test *suite.TestRun, run []*suite.Operation) (read, event *suite.Operation) {
	late := filter(run, func(o *suite.Operation) bool { return o.IsEvent() && hasFault(o) })
	missedBy := func(read *suite.Operation) *suite.Operation {
		return first(late, func(e *suite.Operation) bool {
			isUndelivered := e.At == 0 || e.At > read.At
			isPending := e.Raised <= read.At && isUndelivered
			return isPending && overlaps(e.Object, read.Object)
		})
	}
	reads := filter(test.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb == suite.VerbRead && len(o.Stack) > 0 })
	for _, o := range reads {
		if missedBy(o) == nil {
			continue
		}
		final := last(reads, func(other *suite.Operation) bool { return slices.Equal(other.Stack, o.Stack) })
		if missed := missedBy(final); missed != nil {
			return final, missed
		}
	}
	return nil, nil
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
