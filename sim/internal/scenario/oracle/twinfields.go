package oracle

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Twins are fields that share one declaration in Go, such as spec.server.tolerations and spec.agent.tolerations. The source
// cannot show that the code ignores one of them, because the code reads that declaration for the other.

// maxIdleTwins is how many twins of one subject get a history.
const maxIdleTwins = 6

// A twinSurvey holds what the surveys have shown about the fields of a subject.
type twinSurvey struct {
	*fieldAuditor
	// landed are the fields whose values have reached a child. idle are the others, until they get a history.
	landed, idle []*delta.FieldChanges
	// confirming counts the fields that have got a history.
	confirming int
}

// note records the edit of a field, and spawns a history for each idle field that has become suspicious.
func (s *twinSurvey) note(f *delta.FieldChanges, before, after state.Snapshot) {
	values := leavesOf("", f.Values[0].Value)
	if len(values) == 0 || s.confirming == maxIdleTwins {
		return
	}
	old, now := placesIn(before), placesIn(after)
	if slices.ContainsFunc(values, func(l leaf) bool { return len(l.landings(now)) > len(l.landings(old)) }) {
		s.landed = append(s.landed, f)
	} else {
		s.idle = append(s.idle, f)
	}
	s.idle = slices.DeleteFunc(s.idle, func(f *delta.FieldChanges) bool {
		twin := s.landedTwin(f)
		if twin == nil || s.confirming == maxIdleTwins {
			return false
		}
		s.confirming++
		s.Spawn(action.Contracts, func(t *PlanTask) { s.confirmTwin(t, f, twin) })
		return true
	})
}

// landedTwin returns a twin of an idle field whose value has reached a child, or nil. A neighbour of the idle field must
// have reached a child too, because the whole block may belong to a feature that the sample does not use.
func (s *twinSurvey) landedTwin(f *delta.FieldChanges) *delta.FieldChanges {
	if !slices.ContainsFunc(s.landed, func(other *delta.FieldChanges) bool { return slices.Equal(other.Path.Parent(), f.Path.Parent()) }) {
		return nil
	}
	for _, other := range s.landed {
		if other.Path[len(other.Path)-1] != f.Path[len(f.Path)-1] {
			continue
		}
		if declared := s.UseOf(f.Path).Declared; declared.File != "" && declared == s.UseOf(other.Path).Declared {
			return other
		}
	}
	return nil
}

// confirmTwin reports an idle field if none of its values changes anything. One value might be the default in the code.
func (s *twinSurvey) confirmTwin(t *PlanTask, f, twin *delta.FieldChanges) {
	var e BreachEvidence
	for _, c := range slices.Backward(f.Values[:min(len(f.Values), 2)]) {
		h := s.editOf(f, nil, c)
		o := t.Try(h)
		if len(o.Found) == 0 || o.Found[0].Change != ignoredField {
			return
		}
		e = BreachEvidence{Difference: o.Found[0], Run: o.Run, History: h}
	}
	e.Conduct = "the code reads the marked field only for other blocks: the value of " + twin.Path.String() + " reaches a child"
	e.Marked, e.Excuse = s.UseOf(f.Path).Declared, s.excuseOf(f, e.Difference)
	t.Report(titledAfter(f, e))
}
