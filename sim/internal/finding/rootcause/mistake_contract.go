package rootcause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// A contractInquiry looks for the line that violates a contract, such as that the status is true.
type contractInquiry struct{ *inquiry }

// breach diagnoses the violation of a contract. The oracle has named the mistake, so only the line is left to find.
func (q contractInquiry) breach(v *simrun.Violation) Diagnosis {
	d, wrong := Diagnosis{Rank: healing.Violates}, v.Differences[0]
	touches := func(s *engine.Step) bool {
		return q.program.isWrite(s) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == wrong.Object })
	}
	changesIt := func(c engine.Change) bool { return c.Ref == wrong.Object && changesField(c, wrong.Field) }
	last := lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) })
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
		d.Mark = cmp.Or(q.setter(q.path, wrong), q.defaulter())
		return d
	case oracle.RejectedWrite:
		last, act = slices.IndexFunc(q.steps, func(s engine.Step) bool {
			return s.Invalid[wrong.Field] != "" && engine.ParseKey(s.Point.Kind, s.Point.Object) == wrong.Object
		}), Writes
	case oracle.SpecWrite:
		last, act = lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && s.Point.Detail != "status" }), Writes
	case oracle.FieldWrite:
		if i := lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && slices.ContainsFunc(s.Changes, changesIt) }); i >= 0 {
			last = i
		}
		act = Writes
	case oracle.Creator: // the last reconcile shows why it does not get to the creation
		last, act = lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && created(&s) != nil }), RunsLast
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

// defaulter marks the last mutating webhook that has run. By controller-runtime's convention, that is a method Default.
func (q contractInquiry) defaulter() Mark {
	i := lastIndex(q.path, func(v visit) bool {
		return v.Kind == engine.EntersFunction && strings.HasSuffix(v.Function, ".Default")
	})
	if i < 0 {
		return Mark{}
	}
	return frameAt(q.path[i].Waypoint).mark(RunsLast)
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
	reconciler := q.program.reconciler(q.program.stack(&q.steps[last]))
	reconcile := lastReconcileOf(reconciler, q.path)
	i := lastIndex(reconcile, func(v visit) bool { return reconciler.has(v.Waypoint) })
	if i < 0 || !q.listing.failsAt(reconcile[i].Waypoint) {
		return Mark{}
	}
	i = q.listing.originOf(reconcile, i)
	return returnAt(reconcile[:i], reconcile[i].Waypoint).mark(Fails)
}
