package rootcause

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// breach diagnoses the violation of a contract. The oracle has named the mistake, so only the line is left to find.
func (q *inquiry) breach(v *oracle.Violation) Diagnosis {
	d, wrong := Diagnosis{Rank: healing.Violates}, v.Differences[0]
	touches := func(s *engine.Step) bool {
		return q.program.isWrite(s) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == wrong.Object })
	}
	changesField := func(c engine.Change) bool {
		return c.Ref == wrong.Object && c.Before != nil && c.After != nil &&
			!state.Equal(state.Flatten(c.Before.Content()).Leaves[wrong.Field], state.Flatten(c.After.Content()).Leaves[wrong.Field])
	}
	last := lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) })
	act := Leaves
	switch v.Oracle {
	case oracle.AdmittedWorks, oracle.FieldsHaveEffect:
		return d
	case oracle.InputStays:
		if wrong.Change == oracle.LostAtAdmission {
			d.Mark = q.defaulter()
			return d
		}
		last, act = lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && s.Point.Detail != "status" }), Writes
	case oracle.LeavesOthersAlone:
		if i := lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && slices.ContainsFunc(s.Changes, changesField) }); i >= 0 {
			last = i
		}
		act = Writes
	case oracle.LaterWorkFollows: // the last reconcile shows why it does not get to the creation
		last, act = lastIndex(q.steps, func(s engine.Step) bool { return touches(&s) && created(&s) != nil }), RunsLast
		if last >= 0 && wrong.Field == "" {
			d.Mark = q.skipped(&q.steps[last]).Mark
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
func (q *inquiry) defaulter() Mark {
	i := lastIndex(q.path, func(v visit) bool {
		return v.Kind == engine.EntersFunction && strings.HasSuffix(v.Function, ".Default")
	})
	if i < 0 {
		return Mark{}
	}
	return frameAt(q.path[i].Waypoint).mark(RunsLast)
}
