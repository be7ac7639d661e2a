package cause

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// An omissionInquiry looks for the reason why a write is missing, such as an error that is dropped.
type omissionInquiry struct{ *inquiry }

// wrongState diagnoses a failed check of the cluster's state. broke is the index of the step at which a
// request of the operator violates the check, or -1.
func (q omissionInquiry) wrongState(broke int) Diagnosis {
	var omitted *engine.Step
	if q.Passing != nil {
		d, differs := q.analyzer.compareWrites(q.Run, withoutSharedDeletions)
		if q.isChecked != nil {
			d, differs = focused(q.analyzer, q.Run, q.Check, d, differs)
		}
		switch {
		case differs && !d.Omitted && (broke < 0 || d.Step <= broke):
			return q.extraWrite(d.Step)
		case differs && d.Omitted && (broke < 0 || d.Step < broke):
			omitted = d.Request
		}
	}
	if omitted == nil && broke >= 0 {
		return q.extraWrite(broke)
	}
	d, found := q.unfinished(omitted)
	switch {
	case found:
	case omitted != nil && len(q.program.stack(omitted)) > 0:
		d = q.unnoticed(omitted, q.skipped(omitted))
	default:
		d = stateInquiry(q).byEffect()
	}
	d.Rank = consequence.Violates
	return d
}

// unfinished diagnoses a reconcile that stops and is not run again: it blocks, drops an error, or acts on a
// stale cache whose update then enqueues nothing. omitted is the write that is missing, or nil.
func (q omissionInquiry) unfinished(omitted *engine.Step) (Diagnosis, bool) {
	if d, ok := q.blocked(); ok {
		return d, true
	}
	failed := q.newFailure(len(q.steps))
	dropped := failed != nil && !q.isRetried(failed)
	if dropped && q.isRetriedLate(failed) {
		return q.lateRetry(failed), true
	}
	var d Diagnosis
	if dropped {
		d = q.droppedError(failed)
	}
	if dropped && q.failsInEveryRetry(failed) {
		rejected := q.rejection(failed)
		rejected.Former = d.Mistake
		return rejected, true
	}
	if dropped && isRequeued(q.Run.Trace, failed, q.Check.At) {
		late := q.lateRetry(failed)
		late.Former = d.Mistake
		return late, true
	}
	request := omitted
	if dropped {
		request = failed
	}
	if request == nil {
		return d, false
	}
	missed := q.missedEvent(request, dropped)
	if missed == nil {
		return d, dropped
	}
	reconciler := q.program.reconcilerOf(request)
	if !dropped {
		d = q.skipped(omitted)
	}
	d.Mistake, d.Former = Mistake{ids.MissesEvent, reconciler.name(), missed.Point.Kind}, Mistake{}
	d.Mark.Stale = kindsOf(map[engine.Ref]bool{{Kind: missed.Point.Kind}: missed.Point.Detail != engine.Added}).String()
	return d, true
}

// isOvertaken reports whether the failed request of a step cannot be why an oracle finds an object wrong: the request is
// about another kind, and either writes a status that is right in the end, or its reconciler has run again since.
func (q omissionInquiry) isOvertaken(step int) bool {
	s, v := &q.Run.Trace.Steps[step], q.violation
	if v == nil || v.Differences[0].Object.Kind == s.Point.Kind {
		return false
	}
	if s.Point.Detail == "status" && !slices.ContainsFunc(v.Differences, func(d oracle.Difference) bool { return d.Object.Kind == s.Point.Kind }) {
		return true
	}
	again := lastReconcileOf(q.program.reconcilerOf(s), q.path)
	return again != nil && again[0].after > step
}

// blocked diagnoses a reconcile that never returns from the function that made its last request.
func (q omissionInquiry) blocked() (Diagnosis, bool) {
	const patience = time.Minute
	i := q.program.lastWrite(q.steps, anyStep)
	if i < 0 || q.Check.At-q.steps[i].At < patience {
		return Diagnosis{}, false
	}
	stack := q.program.reconcile(q.program.stack(&q.steps[i]))
	reconciler := stack[len(stack)-1]
	reconcile := lastReconcileOf(reconciler, q.path)
	returns := slices.ContainsFunc(q.path, func(v visit) bool { return reconciler.has(v.Waypoint) && isReturn(v.Waypoint) })
	f, ok := blockedIn(reconcile, stack)
	if !ok || !returns || reconcile[0].after > i || q.steps[i].Class() == engine.ClassKilled {
		return Diagnosis{}, false
	}
	return Diagnosis{Mistake: Mistake{Class: ids.Blocks, Where: f.name()}, Mark: f.mark(Blocks).about(&q.steps[i])}, true
}

// newFailure returns the last failed request before a step that may explain the failing run, or nil. Many
// requests fail routinely, so only these count: a request with an injected fault, a request that does not
// fail in the passing run, a conflict that is never resolved, and a read of an object that another client
// creates later.
func (q omissionInquiry) newFailure(before int) *engine.Step {
	steps := q.Run.Trace.Steps
	for i := before - 1; i >= 0; i-- {
		s := &steps[i]
		if !q.program.isRequest(s) || !s.Failed() || s.Class() == engine.ClassKilled {
			continue
		}
		early := s.Status() == http.StatusNotFound && s.Point.Verb == "get" && slices.ContainsFunc(steps[i:], func(later engine.Step) bool {
			ref := created(&later)
			return ref != nil && ref.Kind == s.Point.Kind && ref.Key() == s.Point.Object && !q.program.processes[later.Point.Process]
		})
		isNew := q.isFaulted(s) || s.Status() == http.StatusConflict && s.Point.Verb != "create" && !eventuallySucceeds(steps[i:]) && !q.isOvertaken(i)
		passesThere := q.Passing != nil && s.Status() != http.StatusNotFound && !q.analyzer.failsInReference(s)
		if early || isNew || passesThere {
			return s
		}
	}
	return nil
}

func (q *inquiry) isFaulted(s *engine.Step) bool {
	return slices.ContainsFunc(q.Faults, func(f engine.Fault) bool { return f.Point == s.Point.String() })
}

// isRetried reports whether the reconciler of a failed request runs again, either soon or on a timer. A
// reconcile that a later watch event starts does not count, because it is probably about another object.
func (q omissionInquiry) isRetried(failed *engine.Step) bool {
	const soon = 2 * time.Second
	reconciler, i := q.program.reconcilerOf(failed), stepOf(q.steps, failed.Point)
	if reconciler.start == 0 { // without a path, only the requests show a retry
		return slices.ContainsFunc(q.steps[i+1:], func(s engine.Step) bool {
			return q.program.isRequest(&s) && q.program.isFrom(&s, reconciler)
		})
	}
	return slices.ContainsFunc(q.path, func(v visit) bool {
		if v.after <= i || !v.enters(reconciler) {
			return false
		}
		return v.at-failed.At <= soon || q.Run.Trace.Steps[v.after-1].At < v.at
	})
}

// failsInEveryRetry reports whether a request has failed several times in a row, and the check fails before the next
// retry is due. With an exponential back-off, the next delay is about as long as all earlier ones together. Each event
// that starts a further failing reconcile doubles it.
func (q omissionInquiry) failsInEveryRetry(failed *engine.Step) bool {
	const times = 3
	same := slices.DeleteFunc(slices.Clone(q.steps), func(s engine.Step) bool { return !sameName(s.Point, failed.Point) })
	same = same[lastIndex(same, func(s engine.Step) bool { return !s.Failed() || !q.program.isWrite(&s) })+1:]
	return len(same) >= times && q.Check.At-failed.At <= 2*(failed.At-same[0].At)
}

// isRetriedLate reports whether the reconciler of a failed request waits for a back-off: it has failed so
// often that the intervals between its reconciles have doubled many times.
func (q omissionInquiry) isRetriedLate(failed *engine.Step) bool {
	reconciler := q.program.reconcilerOf(failed)
	var starts []time.Duration
	for _, v := range q.path {
		if v.enters(reconciler) && v.after > 0 && q.Run.Trace.Steps[v.after-1].At < v.at {
			starts = append(starts, v.at)
		}
	}
	const doublings = 8
	n := 0
	for i := 2; i < len(starts); i++ {
		if last, before := starts[i]-starts[i-1], starts[i-1]-starts[i-2]; 2*last > 3*before && 2*last < 5*before {
			n++
		}
	}
	return n >= doublings
}

// lateRetry diagnoses a failed request whose retry comes after the check's deadline.
func (q omissionInquiry) lateRetry(failed *engine.Step) Diagnosis {
	d := Diagnosis{Mistake: Mistake{Class: ids.BacksOff, Where: q.program.reconcilerOf(failed).name()}, Mark: q.program.markRequest(failed, RunsLast)}
	d.Mark.Failed = d.Mark.Request
	return d
}

// droppedError diagnoses a failed request that is not retried.
func (q omissionInquiry) droppedError(failed *engine.Step) Diagnosis {
	stack, i := q.program.stack(failed), stepOf(q.steps, failed.Point)
	reconciler := q.program.reconciler(stack)
	var after []visit
	for _, v := range q.path {
		if v.after > i && v.enters(reconciler) {
			break
		}
		if v.after > i && q.followsResponse(v, reconciler) {
			after = append(after, v)
		}
	}
	site := q.program.site(stack)
	d := Diagnosis{Mistake: Mistake{ids.DropsError, site.name(), failed.Point.Kind}, Mark: site.mark(DropsError)}
	if at := q.program.handling(after, stack); at != nil {
		d.Mistake, d.Mark = at.mistake(), frameAt(at.at).mark(DropsError)
	}
	d.Mark.Failed = requestName(failed)
	return d
}

// followsResponse reports whether a visit is the reaction of a reconciler to a response.
func (q omissionInquiry) followsResponse(v visit, reconciler frame) bool {
	s := &q.Run.Trace.Steps[v.after-1]
	return s.At == v.at && q.program.isRequest(s) && q.program.isFrom(s, reconciler)
}

// missedEvent returns the watch event that arrives too late for the last reconcile, and starts no further
// reconcile, or nil. request is the write that the reconcile omits or, if failed is true, the request that
// fails. For example, an update fails with a conflict, and the event with the newer version then enqueues
// nothing.
func (q omissionInquiry) missedEvent(request *engine.Step, failed bool) *engine.Step {
	reconcile := keyInquiry(q).lastReconcile(request)
	if reconcile == nil || failed && request.Status() != http.StatusConflict {
		return nil
	}
	delayed := map[string]bool{}
	for i := range q.steps {
		s := &q.steps[i]
		if !IsDelivery(s) || !q.program.processes[s.Point.Process] || isHeartbeatStep(s) {
			continue
		}
		delayed[s.Point.Kind] = delayed[s.Point.Kind] || q.isFaulted(s)
		same := s.Point.Kind == request.Point.Kind && s.Point.Object == request.Point.Object
		if i >= reconcile[0].after && (failed && same || !failed && s.Raised <= reconcile[0].at && delayed[s.Point.Kind]) {
			return s
		}
	}
	return nil
}

// skipped diagnoses a write that the last reconcile does not make.
func (q omissionInquiry) skipped(omitted *engine.Step) Diagnosis {
	stack := q.program.stack(omitted)
	site, reconciler := q.program.site(stack), q.program.reconciler(stack)
	reconcile := keyInquiry(q).lastReconcile(omitted)
	if rejected := q.rejectedIn(reconcile, reconciler); rejected != nil && rejected == q.newFailure(len(q.steps)) {
		return q.rejection(rejected)
	}
	d := Diagnosis{Mistake: Mistake{ids.Skips, site.name(), requestName(omitted)}, Mark: site.mark(Skips)}
	if at := q.program.departure(reconcile, stack); at != nil {
		d.Mistake = at.mistake()
		d.Mark = at.narrowed(reconcile, pathInPassing(q.inquiry, omitted)).mark(Skips)
		if !isReturn(at.at) {
			d.nameWrite(stack, site, at.at)
		}
	}
	d.Mark = keyInquiry(q).named(d.Mark.about(omitted), omitted)
	if failed := q.newFailure(len(q.steps)); failed != nil {
		d.Mark.Failed = requestName(failed)
	}
	return d
}

// pathInPassing returns the path of the reconcile that makes a write in the passing run, or nil.
func pathInPassing(q *inquiry, write *engine.Step) []visit {
	if q.Passing == nil {
		return nil
	}
	i := stepOf(q.Passing.Trace.Steps, write.Point)
	if i < 0 {
		return nil
	}
	return q.program.reconcileOf(q.Passing.Trace, i)
}

// nameWrite adds the site of a write to the mistake of a block that is skipped, because a block may hold several writes.
// If the block is in a helper that the site calls, all callers of that helper have the same mistake.
func (d *Diagnosis) nameWrite(stack []frame, site frame, block *engine.Waypoint) {
	bySite := d.Mistake
	bySite.What += " " + site.name()
	if holder := slices.IndexFunc(stack, func(f frame) bool { return f.has(block) }); holder >= 0 && holder < slices.Index(stack, site) {
		d.Mistake.What, d.Former = d.Mistake.What+" "+stack[holder].name(), bySite
	} else {
		d.Mistake = bySite
	}
}

// rejectedIn returns the last write of a reconcile if it fails, or else nil.
func (q omissionInquiry) rejectedIn(reconcile []visit, reconciler frame) *engine.Step {
	i := q.program.lastWrite(q.steps, func(s *engine.Step) bool { return q.program.isFrom(s, reconciler) })
	if reconcile == nil || i < reconcile[0].after || !q.steps[i].Failed() {
		return nil
	}
	return &q.steps[i]
}

// rejection diagnoses a write that the server rejects in every retry.
func (q *inquiry) rejection(s *engine.Step) Diagnosis {
	d := Diagnosis{Mistake: Mistake{ids.Rejected, q.program.site(q.program.stack(s)).name(), requestName(s)}, Mark: q.program.markRequest(s, Repeats)}
	d.Mark.Failed = d.Mark.Request
	return d
}
