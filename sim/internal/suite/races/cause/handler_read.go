package cause

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// explainHandlerRead reports whether a watch's map function or predicate has read from a cache that lacked a late event, and
// no later event has enqueued the key. The line of that read then becomes the cause.
func explainHandlerRead(a *analysis.FailureAnalysis, r *races.Race) bool {
	if r.Class == races.TestRace || a.Schedule.HasErrors() {
		return false
	}
	read, event := staleHandlerRead(a.Operations())
	if read == nil {
		return false
	}
	r.Sides = a.SidesOf(read, event)
	r.Cause = read.Stack[0]
	r.Culprits = []string{fmt.Sprintf("cached read of %s at %s", read.Object.Kind, r.Cause)}
	return true
}

// staleHandlerRead returns the last read of an event handler that misses a late event, and that event. It returns nil if a
// reconcile has missed a late event since, because the handler has then let its key through.
func staleHandlerRead(run []*suite.Operation) (read, event *suite.Operation) {
	for _, o := range slices.Backward(run) {
		if o.Point.Verb != suite.VerbRead || o.ByTest() || len(o.Stack) == 0 {
			continue
		}
		missed := missedEvent(run, o)
		switch {
		case missed == nil:
		case o.Reconciles:
			return nil, nil
		case o.HandlesEvent:
			return o, missed
		}
	}
	return nil, nil
}

// missedEvent returns a watch event that a fault keeps from the cache at the time of a read, or nil. The later events of a
// watch wait behind a late one.
func missedEvent(run []*suite.Operation, read *suite.Operation) *suite.Operation {
	return runquery.First(run, func(late *suite.Operation) bool {
		isUndelivered := late.At == 0 || late.At > read.At
		if !runquery.FeedsCache(late) || !runquery.HasFault(late) || late.Raised > read.At || !isUndelivered || late.Point.Kind != read.Object.Kind {
			return false
		}
		if late.IsEvent() && runquery.MayBeSameObject(late.Object, read.Object) {
			return true
		}
		return slices.ContainsFunc(run, func(w *suite.Operation) bool {
			return runquery.ChangesState(w) && w.At >= late.Raised && w.At <= read.At && runquery.MayBeSameObject(w.Object, read.Object)
		})
	})
}
