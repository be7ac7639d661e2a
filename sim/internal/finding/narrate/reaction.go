package narrate

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// reaction says what the operator does about a wrong object after the scenario's last change, and suggests
// a fix if the behaviour implies one. For a run with faults, the comparison with a passing run explains more.
func (f *FailingRun) reaction(d oracle.Difference) (conduct []string, remedy string) {
	wrong := d.Object
	from := f.lastUserStep()
	who := f.operator()
	if from < 0 || len(f.Faults) > 0 {
		return nil, ""
	}
	changed := f.Run.Trace.Steps[from].Changes[0].Ref
	if lost := cause.LossOf(f.Run.Trace.Steps, d, f.isTested); lost >= 0 { // a drain changes a Node, but the operator has to notice the lost pod
		from, changed = lost, wrong
	}
	reconciles, isSeen := f.reconcilesAfter(from)
	switch {
	case f.Mark.Act == cause.IgnoresEvent || isSeen && !reconciles:
		if f.lastStep(func(s *engine.Step) bool {
			return f.isTested(s.Point.Process) && s.Point.Verb == "watch" && s.Point.Kind == changed.Kind
		}) < 0 {
			return []string{fmt.Sprintf("%s does not watch %s objects, so no reconcile follows", who, state.BareKind(changed.Kind))}, "add Owns or Watches for this kind"
		}
		return []string{fmt.Sprintf("%s receives the event for %s, but no reconcile follows", who, nameOf(changed))},
			"add Owns or Watches for this kind, with no predicate that drops the event"
	case !reconciles || isSelfContained(f.Mark):
		return nil, ""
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
func (f *FailingRun) rejectedWrite(object engine.Ref, after int) string {
	i := f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && s.Point.Kind == object.Kind && s.Point.Object == object.Key() &&
			(changes(s) || s.Status() == http.StatusUnprocessableEntity)
	})
	if i <= after || changes(&f.Run.Trace.Steps[i]) {
		return ""
	}
	return action(f.Run.Scenario, &f.Run.Trace.Steps[i]) + " fails with 422 Invalid"
}

// reconcilesAfter reports whether the operator takes a key from a queue or sends a request after a step. A reconcile
// may send no request, so only a traced queue shows that there is none: isSeen reports that the queue is traced.
func (f *FailingRun) reconcilesAfter(step int) (reconciles, isSeen bool) {
	for _, n := range f.Run.Trace.Notes {
		if n.Op == protocol.QueueGet && f.isTested(n.Process) {
			reconciles, isSeen = reconciles || n.After > step, true
		}
	}
	return reconciles || step < f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && s.Point.Kind != "Lease" && s.Point.Verb != "watch" && gerunds[s.Point.Verb] != ""
	}), isSeen
}
