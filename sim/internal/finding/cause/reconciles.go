package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// changeOf returns the step of the change to which the operator should have reacted, or -1. That is the loss of the wrong
// object, as in a drain, or else the user's last action.
func (q *inquiry) changeOf(wrong oracle.Difference) int {
	if lost := LossOf(q.steps, wrong, func(process string) bool { return q.program.processes[process] }); lost >= 0 {
		return lost
	}
	return lastIndex(q.steps, func(s engine.Step) bool { return s.Point.Process == engine.User && len(s.Changes) > 0 })
}

// LossOf returns the step at which another process than the operator deletes the object of a difference, if that is the
// last that happens to the object. Otherwise it returns -1.
func LossOf(steps []engine.Step, wrong oracle.Difference, isOperator func(process string) bool) int {
	for i, s := range slices.Backward(steps) {
		if at := lastIndex(s.Changes, func(c engine.Change) bool { return c.Ref == wrong.Object }); at >= 0 {
			if s.Changes[at].After == nil && !isOperator(s.Point.Process) {
				return i
			}
			break
		}
	}
	return -1
}

// reconcilesAfter returns the path of each call of a reconciler that begins after a step.
func (q *inquiry) reconcilesAfter(step int, reconciler frame) (all [][]visit) {
	for _, v := range q.path {
		if v.after > step && v.enters(reconciler) {
			all = append(all, nil)
		}
		if last := len(all) - 1; last >= 0 {
			all[last] = append(all[last], v)
		}
	}
	return all
}

// fullest returns the last of the reconciles that pass the most waypoints, or nil. The very last reconcile may only find
// that an earlier one has recorded the work as done.
func fullest(reconciles [][]visit) (path []visit) {
	most := 0
	for _, r := range reconciles {
		passed := map[engine.Waypoint]bool{}
		for _, v := range r {
			passed[*v.Waypoint] = true
		}
		if len(passed) >= most {
			path, most = r, len(passed)
		}
	}
	return path
}

// allChanges yields the changes of the failing run until the check fails, beginning with the given objects.
func (q *inquiry) allChanges(yield func(engine.Change) bool) {
	for _, s := range slices.Concat([]engine.Step{{Changes: q.Run.Trace.Given}}, q.steps) {
		for _, c := range s.Changes {
			if !yield(c) {
				return
			}
		}
	}
}

// finalObjects returns the objects that exist when the check fails.
func (q *inquiry) finalObjects() map[engine.Ref]engine.Revision {
	all := map[engine.Ref]engine.Revision{}
	for c := range q.allChanges {
		if all[c.Ref] = c.After; c.After == nil {
			delete(all, c.Ref)
		}
	}
	return all
}

// content returns an object as it last was in the failing run, or nil.
func (q *inquiry) content(ref engine.Ref) map[string]any {
	var last engine.Revision
	for c := range q.allChanges {
		if c.Ref == ref && c.After != nil {
			last = c.After
		}
	}
	if last == nil {
		return nil
	}
	return last.Content()
}

// ownerOf returns the controlling owner of an object, or the zero value.
func (q *inquiry) ownerOf(ref engine.Ref) engine.Ref {
	owner := jsonobj.OwnerOf(q.content(ref))
	return engine.Ref{Kind: owner.Kind, Namespace: ref.Namespace, Name: owner.Name}
}
