package runquery

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// StaleRead returns a test's first read from a cache that lacks a late event of the object, and that event, or the late
// watch request that would have brought it. A read does not count if its line polls until the event has come, unless the read
// causes a conflict and there is no other. run has the operations of the earlier tests too.
func StaleRead(test *suite.TestRun, run []*suite.Operation) (read, event *suite.Operation) {
	late := Filter(run, func(o *suite.Operation) bool { return FeedsCache(o) && HasFault(o) })
	missedBy := func(read *suite.Operation) *suite.Operation {
		return First(late, func(e *suite.Operation) bool {
			isUndelivered := e.At == 0 || e.At > read.At
			isPending := e.Raised <= read.At && isUndelivered
			hidesChange := e.IsEvent() || MissedWrite(run, read, e) != nil
			return isPending && hidesChange && MayBeSameObject(e.Object, read.Object)
		})
	}
	reads := Filter(test.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb == suite.VerbRead && len(o.Stack) > 0 })
	for _, o := range reads {
		if missedBy(o) == nil {
			continue
		}
		final := Last(reads, FromSameLines(o))
		if missed := missedBy(final); missed != nil {
			return final, missed
		}
	}
	for _, o := range reads {
		if missed := missedBy(o); missed != nil && CausesConflict(test, o) {
			return o, missed
		}
	}
	return nil, nil
}

// MissedWrite returns the write that a late event or watch request hides from a read, or nil.
func MissedWrite(run []*suite.Operation, read, late *suite.Operation) *suite.Operation {
	if late.IsEvent() {
		return WriterOf(run, late)
	}
	return Last(run, func(w *suite.Operation) bool {
		return ChangesState(w) && w.At >= late.Raised && w.At <= read.At && MayBeSameObject(w.Object, read.Object)
	})
}

// CausesConflict reports whether the test's next operation after a read is a write to that object which gets a conflict.
func CausesConflict(test *suite.TestRun, read *suite.Operation) bool {
	next := First(test.Operations[slices.Index(test.Operations, read)+1:], ByTest)
	return next != nil && next.Status == http.StatusConflict && MayBeSameObject(next.Object, read.Object)
}
