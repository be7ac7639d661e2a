package cause

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A contractInquiry looks for the line that violates a contract, such as that the status is true.
type contractInquiry struct{ *inquiry }

// breach diagnoses the violation of a contract. The oracle has named the mistake, so only the line is left to find.
func (q contractInquiry) breach(v *run.OracleFailure) Diagnosis {
	d, wrong := Diagnosis{Rank: consequence.Violates}, v.Differences[0]
	touches := func(s *engine.Step) bool { return changes(s, wrong.Object) }
	changesIt := func(c engine.Change) bool { return c.Ref == wrong.Object && changesField(c, wrong.Field) }
	last := q.program.lastWrite(q.steps, touches)
	act := Leaves
	switch oracle.BreachOf(v.Oracle, wrong).Culprit {
	case oracle.NoCulprit:
		return d
	case oracle.ErrorOrigin:
		d.Mark = q.errorOrigin()
		return d
	case oracle.LastAssignment:
		if last >= 0 {
			d.Writer = q.program.markRequest(&q.steps[last], act)
			d.Mark = cmp.Or(q.setter(q.program.reconcileOf(q.Run.Trace, last), wrong), d.Writer)
		}
		return d
	case oracle.Webhook:
		d.Mark = q.setter(q.path, wrong)
		return d
	case oracle.RejectedWrite:
		last, act = slices.IndexFunc(q.steps, func(s engine.Step) bool {
			return s.Invalid[wrong.Field] != "" && engine.ParseKey(s.Point.Kind, s.Point.Object) == wrong.Object
		}), Writes
	case oracle.SpecWrite:
		last, act = q.program.lastWrite(q.steps, func(s *engine.Step) bool { return touches(s) && s.Point.Detail != "status" }), Writes
	case oracle.FieldWrite:
		if i := q.program.lastWrite(q.steps, func(s *engine.Step) bool { return slices.ContainsFunc(s.Changes, changesIt) }); i >= 0 {
			last = i
		}
		act = Writes
	case oracle.Creator: // the last reconcile shows why it does not get to the creation
		last, act = q.program.lastWrite(q.steps, func(s *engine.Step) bool { return touches(s) && created(s) != nil }), RunsLast
		if last >= 0 && wrong.Field == "" {
			d.Mark = omissionInquiry(q).skipped(&q.steps[last]).Mark
			d.Mark.Failed = "" // a request that has failed on the way is not the reason
			return d
		}
	}
	if last >= 0 {
		d.Mark = q.program.markRequest(&q.steps[last], act)
	}
	return d
}

// setter marks the last place at which a path sets the wrong field, if there is one.
func (q contractInquiry) setter(path []visit, wrong oracle.Difference) Mark {
	a, _ := q.listing.lastAssignment(path, wrong, false)
	return a.mark(SetsField)
}

// errorOrigin marks where the error arises with which the last reconcile fails.
func (q contractInquiry) errorOrigin() Mark {
	last := lastIndex(q.steps, func(s engine.Step) bool { return q.program.isRequest(&s) })
	if last < 0 {
		return Mark{}
	}
	reconciler := q.program.reconcilerOf(&q.steps[last])
	reconcile := lastReconcileOf(reconciler, q.path)
	i := lastIndex(reconcile, func(v visit) bool { return reconciler.has(v.Waypoint) })
	if i < 0 || !q.listing.failsAt(reconcile[i].Waypoint) {
		return Mark{}
	}
	i = q.listing.originOf(reconcile, i)
	return returnAt(reconcile[:i], reconcile[i].Waypoint).mark(Fails)
}

// originOf follows the error of the return statement path[i] back through the functions that wrap it or pass it on. It
// returns the index of the return statement at which the error starts. The error of a call is followed only if the
// innermost block around the return statement begins directly after that call.
func (l *listing) originOf(path []visit, i int) int {
	if guards := guardsOf(path, i); len(guards) > 0 && guards[0] > 0 && l.failsAt(path[guards[0]-1].Waypoint) {
		return l.originOf(path, guards[0]-1)
	}
	return i
}
