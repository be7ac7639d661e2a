package cause

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// withoutBackOff corrects the diagnosis d of a loop if a traced queue shows that a failing key requeues itself at once. The
// mistake is then in the function that decides on the requeue, whichever request has failed. Several controllers may share
// that function.
func (q *inquiry) withoutBackOff(d Diagnosis) Diagnosis {
	burst := state.FirstRetryBurst(q.Run.Trace)
	if burst == nil || burst.Failed < 0 {
		return d
	}
	failed := &q.Run.Trace.Steps[burst.Failed]
	stack := q.program.reconcile(q.program.stack(failed))
	decision := requeueIn(slices.DeleteFunc(slices.Clone(q.path), func(v visit) bool { return v.after <= burst.Failed || v.at > burst.To }), stack)
	if decision == nil {
		return d
	}
	d.Mistake, d.Former, d.Mark = Mistake{Class: ids.LacksBackOff, Where: frameAt(decision.at).name()}, d.Mistake, decision.mark(Requeues)
	d.Mark.Failed = requestName(failed)
	return d
}

// requeueIn returns the place at which a reconcile decides to retry a failed request, or nil. stack is that of the request,
// and after holds the visits that follow the response. A short delay leaves no step between two reconciles, so after may go
// on into the next one.
//
// The place is the last return of a function on the stack. If that return is unconditional, the function has chosen its result
// earlier, and the place is the first block that it enters after the failure.
func requeueIn(after []visit, stack []frame) *departure {
	isOnStack := func(v visit) bool { return slices.ContainsFunc(stack, func(f frame) bool { return f.has(v.Waypoint) }) }
	if next := slices.IndexFunc(after, func(v visit) bool { return len(stack) > 0 && v.enters(stack[len(stack)-1]) }); next >= 0 {
		after = after[:next]
	}
	last := lastIndex(after, func(v visit) bool { return isReturn(v.Waypoint) && isOnStack(v) })
	if last < 0 {
		return nil
	}
	decision := returnAt(after[:last], after[last].Waypoint)
	block := slices.IndexFunc(after[:last], func(v visit) bool { return v.Kind == engine.EntersBlock && frameAt(decision.at).has(v.Waypoint) })
	if decision.guard == nil && block >= 0 {
		return &departure{at: after[block].Waypoint, guard: after[block].Waypoint}
	}
	return decision
}

// isRequeued reports whether a traced work queue shows that the reconcile with a failed request has requeued its key with
// back-off. The intervals between reconciles may not show a long back-off, because watch events start reconciles too.
func isRequeued(t *engine.Trace, failed *engine.Step, until time.Duration) bool {
	step := stepOf(t.Steps, failed.Point)
	for _, k := range check.Keys(t, until) {
		for _, a := range k.Attempts {
			if k.Process != failed.Point.Process || step < a.FirstStep || step >= a.LastStep {
				continue
			}
			if slices.ContainsFunc(t.Notes[a.FirstNote:a.LastNote+1], func(n engine.Note) bool {
				return n.Op == protocol.QueueRateLimited && n.Source == k.Queue && n.Key == k.Name
			}) {
				return true
			}
		}
	}
	return false
}
