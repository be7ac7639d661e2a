package rootcause

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/state/retries"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// withoutBackOff corrects the diagnosis d of a loop if a traced queue shows that a failing key requeues itself at once. The
// mistake is then in the function that decides on the requeue, whichever request has failed. Several controllers may share
// that function.
func (q *inquiry) withoutBackOff(d Diagnosis) Diagnosis {
	burst := retries.FirstBurst(q.Run.Trace)
	if burst == nil || burst.Failed < 0 {
		return d
	}
	failed := &q.Run.Trace.Steps[burst.Failed]
	stack := q.program.reconcile(q.program.stack(failed))
	reaction := slices.DeleteFunc(slices.Clone(q.path), func(v visit) bool { return v.after <= burst.Failed || v.at >= burst.To })
	last := lastIndex(reaction, func(v visit) bool {
		return isReturn(v.Waypoint) && slices.ContainsFunc(stack, func(f frame) bool { return f.has(v.Waypoint) })
	})
	if last < 0 {
		return d
	}
	decision := returnAt(reaction[:last], reaction[last].Waypoint)
	d.Mistake, d.Former, d.Mark = Mistake{Class: ids.LacksBackOff, Where: frameAt(decision.at).name()}, d.Mistake, decision.mark(Requeues)
	d.Mark.Failed = requestName(failed)
	return d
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
				return n.Op == lockstep.QueueRateLimited && n.Source == k.Queue && n.Key == k.Name
			}) {
				return true
			}
		}
	}
	return false
}
