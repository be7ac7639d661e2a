package predict

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// This file moves the user's actions. Authors leave seconds between two actions, whereas most reconciles take milliseconds, so the
// reconciles of the two never meet as a scenario is written. A fault can only delay, so it is the earlier action that moves.

// tick separates two steps so little that no watch event fits between them.
const tick = time.Millisecond

// A userAction is a step of the user, with the steps until the next one.
type userAction struct {
	*engine.Step
	// index is that of the step, and writes are the changes by the processes under test that follow.
	index  int
	writes []*engine.Step
}

// changes reports whether the action itself changes an object.
func (a *userAction) changes(object engine.Ref) bool {
	return changesAny(a.Step, func(ref engine.Ref) bool { return ref == object })
}

// objects returns the objects that the action and its writes change, each once.
func (a *userAction) objects() (all []engine.Ref) {
	for _, s := range slices.Concat([]*engine.Step{a.Step}, a.writes) {
		for _, c := range s.Changes {
			if !slices.Contains(all, c.Ref) {
				all = append(all, c.Ref)
			}
		}
	}
	return all
}

// An actionPair is two actions that lead to changes of one object, with no such action between them.
type actionPair struct {
	first, second *userAction
	object        engine.Ref
}

// movedActions returns the trials of all pairs, those of the last actions first.
func (r *FaultFreeRun) movedActions() (all []trial) {
	actions := r.userActions()
	var pairs []actionPair
	latest := map[engine.Ref]*userAction{}
	for _, second := range actions {
		for _, object := range second.objects() {
			if first := latest[object]; first != nil && r.MayFault(first.Step) {
				pairs = append(pairs, actionPair{first, second, object})
			}
			latest[object] = second
		}
	}
	slices.SortStableFunc(pairs, func(a, b actionPair) int { return b.second.index - a.second.index })
	for _, pair := range pairs {
		trials := slices.Concat(r.overtaken(pair), r.interrupted(pair))
		all = append(all, slices.DeleteFunc(trials, func(t trial) bool { return !keepsOrder(pair, t.Schedule[0].Delay, actions) })...)
	}
	return all
}

func (r *FaultFreeRun) userActions() (all []*userAction) {
	for i := range r.Trace.Steps {
		switch s := &r.Trace.Steps[i]; {
		case s.Point.Process == engine.User:
			all = append(all, &userAction{Step: s, index: i})
		case len(all) > 0 && r.isWrite(s):
			last := all[len(all)-1]
			last.writes = append(last.writes, s)
		}
	}
	return all
}

// keepsOrder reports whether a delay of a pair's first action is one, and passes no other action. Another order
// would be another scenario, such as one that deletes an object before its creation, and the checks may not hold there.
func keepsOrder(pair actionPair, delay time.Duration, actions []*userAction) bool {
	moved := pair.first
	return delay > 0 && !slices.ContainsFunc(actions, func(next *userAction) bool {
		return next.index > moved.index && next.At <= moved.At+delay
	})
}

// overtaken returns the trial for a pair in which one action edits the object, and only the reconciles of the other write it.
// The first action comes just before the second, and the edit's event is late. Its reconcile then reads the object without those writes.
func (r *FaultFreeRun) overtaken(pair actionPair) []trial {
	if pair.first.changes(pair.object) == pair.second.changes(pair.object) {
		return nil
	}
	delay := pair.second.At - pair.first.At - tick
	steps := r.Trace.Steps[pair.first.index:]
	i := slices.IndexFunc(steps, func(s engine.Step) bool { // after the move, this point is that of the edit's event
		return s.Point.Verb == engine.VerbDeliver && objectOf(&s) == pair.object && s.Raised >= pair.first.At && r.MayFault(&s)
	})
	if i < 0 {
		return nil
	}
	return []trial{{
		Schedule: fault.Schedule{{Point: pair.first.Point.String(), Delay: delay}, {Point: steps[i].Point.String(), Delay: reconcileTime}},
		aim:      fmt.Sprintln(pair.first.Point, "is overtaken at", pair.object.Kind, pair.second.Point),
		distance: distanceIf(r.IsChecked(pair.object)),
	}}
}

// interrupted returns the trials in which the second action comes just after a write of the object that the first leads to. Each
// write also fails once, so that its retry follows the reconcile of the second action.
func (r *FaultFreeRun) interrupted(pair actionPair) (all []trial) {
	for _, w := range pair.first.writes {
		if !changesAny(w, func(ref engine.Ref) bool { return ref == pair.object }) {
			continue
		}
		moved := engine.Fault{Point: pair.first.Point.String(), Delay: pair.second.At - w.At - tick}
		aim, distance := fmt.Sprintln(Place(w), pair.second.Point), distanceIf(r.IsChecked(pair.object))
		if canFail(w) {
			all = append(all, trial{fault.Schedule{moved, failing(w)}, "retry of " + aim, distance})
		}
		all = append(all, trial{fault.Schedule{moved}, aim, distance})
	}
	return all
}
