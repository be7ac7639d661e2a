package narrate

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// reaction says what the operator does about a wrong object after the scenario's last change, and suggests
// a fix if the behaviour points to one. For a run with faults, the comparison with a passing run explains
// more, so reaction then reports only an error that the operator keeps logging.
func (f *Failure) reaction(d oracle.Difference) (conduct []string, remedy string) {
	wrong := d.Object
	from := f.lastUserStep()
	who := f.operator()
	steps := f.Run.Trace.Steps
	if failure := f.lastingError(from); failure != "" {
		return []string{failure}, ""
	}
	if from < 0 || len(f.Faults) > 0 {
		return nil, ""
	}
	changed := steps[from].Changes[0].Ref
	if !f.reconcilesAfter(from) {
		remedy = "add Owns or Watches for this kind, with no predicate that drops the event"
		if f.lastStep(func(s *engine.Step) bool {
			return f.isTested(s.Point.Process) && s.Point.Verb == "watch" && s.Point.Kind == changed.Kind
		}) < 0 {
			return []string{fmt.Sprintf("%s does not watch %s objects, so no reconcile follows", who, kindOf(changed.Kind))}, remedy
		}
		return []string{fmt.Sprintf("%s receives the event for %s, but no reconcile follows", who, nameOf(changed))}, remedy
	}
	if rejection := f.rejectedWrite(wrong, from); rejection != "" {
		return []string{rejection}, ""
	}
	written := f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == wrong })
	})
	switch {
	case written < from:
		verb := "update"
		if d.Field == "" && d.Change == oracle.Missing {
			verb = "create"
		} else if d.Field == "" && d.Change == oracle.Extra {
			verb = "delete"
		} else if d.Change == oracle.Stuck && wrong.Kind == "Pod" {
			verb = "replace"
		}
		return []string{fmt.Sprintf("%s reconciles after that, but does not %s %s", who, verb, nameOf(wrong))}, ""
	case d.Field != "":
		return []string{fmt.Sprintf("%s writes %s after that, but does not correct this field", who, nameOf(wrong))}, ""
	}
	return nil, ""
}

// rejectedWrite describes the operator's last write of an object if that comes after a step and the API server
// rejects it as invalid, or returns "".
func (f *Failure) rejectedWrite(object engine.Ref, after int) string {
	i := f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && s.Point.Kind == object.Kind && s.Point.Object == object.Key() &&
			(changes(s) || s.Status() == http.StatusUnprocessableEntity)
	})
	if i <= after || changes(&f.Run.Trace.Steps[i]) {
		return ""
	}
	return action(&f.Run.Trace.Steps[i]) + " fails with 422 Invalid"
}

// reconcilesAfter reports whether the operator takes a key from a queue or sends a request after a step.
func (f *Failure) reconcilesAfter(step int) bool {
	for _, n := range f.Run.Trace.Notes {
		if n.After > step && n.Op == lockstep.QueueGet && f.isTested(n.Process) {
			return true
		}
	}
	return step < f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && s.Point.Kind != "Lease" && s.Point.Verb != "watch" && gerunds[s.Point.Verb] != ""
	})
}

// minRetries is how often an error must repeat to count as lasting.
const minRetries = 3

// lastingError describes an error that the operator keeps logging after its last write and after a step, or
// returns "".
func (f *Failure) lastingError(after int) string {
	after = max(after, f.lastStep(func(s *engine.Step) bool { return f.isTested(s.Point.Process) && changes(s) }))
	var last *engine.Note
	counts := map[string]int{}
	for i := range f.Run.Trace.Notes {
		if n := &f.Run.Trace.Notes[i]; n.After > after && n.Source == lockstep.SourceLog && n.Op == "error" && f.isTested(n.Process) {
			last = n
			counts[rootcause.Normalize(n.Text)]++
		}
	}
	if last == nil || counts[rootcause.Normalize(last.Text)] < minRetries {
		return ""
	}
	return actor(last.Process) + " keeps logging the error: " + last.Text
}
