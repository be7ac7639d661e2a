package cause

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// explainHandlerRead looks for a watch's map function or predicate that has read from a cache which lacked a late event,
// after which no event has enqueued the key. The line of that read becomes the cause.
func explainHandlerRead(a *analysis.FailureAnalysis, r *races.Race) {
	if r.Class == races.TestRace || a.Schedule.HasErrors() {
		return
	}
	read, event := staleHandlerRead(a.Operations())
	if read == nil {
		return
	}
	r.Sides = a.SidesOf(read, event)
	r.Cause = read.Stack[0]
	r.Culprits = []string{fmt.Sprintf("cached read of %s at %s", read.Object.Kind, r.Cause)}
}

// staleHandlerRead returns the last read of an event handler that misses a late event, and that event. It returns nil if a
// reconcile has missed a late event since, because the handler has then let its key through.
func staleHandlerRead(run []*suite.Operation) (read, event *suite.Operation) {
	for _, o := range slices.Backward(run) {
		if o.Point.Verb != suite.VerbRead || o.ByTest() || len(o.Stack) == 0 {
			continue
		}
		missed := runquery.MissedEvent(run, o)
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
