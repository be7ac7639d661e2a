package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// This file varies which objects a list or a selector yields.

// relabel spawns the histories in which the objects of a world enter or leave a selector.
func (v *visitor) relabel(w world, inputs []action.Input) {
	var listed []string // a Namespace may matter only once it has something to select
	for _, in := range inputs {
		if in.Listed {
			listed = append(listed, in.Kind())
		}
	}
	for _, d := range v.corpus.subject.Surroundings.Relabellings(w.Script(&v.corpus.subject.Target), w.run) {
		switch {
		case !v.corpus.first("label", d.Input, d.State, d.Changes[0].Path, listed):
		case d.State == action.Selected:
			v.enter(w, d)
		default:
			v.leave(w, d)
		}
	}
}

// enter queues the history in which an object enters a selector. If that reaches new code, the world in which the object is
// selected from the start is a candidate.
func (v *visitor) enter(from world, d action.Departure) {
	getsFurther := func(w world) bool { // from may not have joined the corpus
		return slices.ContainsFunc(w.run.Blocks, func(block uint64) bool { return !v.corpus.reached[block] && !slices.Contains(from.run.Blocks, block) })
	}
	v.attempt(action.MoreInputs, from.Then(d).JudgedBy(oracle.RestartChangesNothing), func(w world) {
		if !v.corpus.judge(w) || !w.run.Red() && !v.corpus.reacts(w) && !getsFurther(w) {
			return
		}
		if v.corpus.reacts(w) {
			v.roundTrip(w.Then(action.Undo{Input: d.Input}))
		}
		v.corpus.subject.later(action.MoreInputs, func(t *loop.T) {
			selected, ok := v.corpus.probe(t, action.MoreInputs, from, from.StartingWith(d).JudgedBy(oracle.RestartChangesNothing))
			if ok && v.corpus.judge(selected) && getsFurther(selected) {
				selected.selection += d.Input.String()
				v.corpus.join(selected)
			} else if ok {
				v.undoFromStart(from, d, nil)
			}
		})
	})
}

// leave queues the histories in which an object leaves a selector. An operator may choose its objects only once, so it has
// to let go only of an object that it has taken up late.
func (v *visitor) leave(w world, d action.Departure) {
	undo := action.Undo{Input: d.Input}
	v.visit(action.MoreInputs, w.History, d, undo)
	v.corpus.thenDelete(action.UndoneInputs, w, d)
	v.undoFromStart(w, d, func() {
		v.roundTrip(w.StartingWith(d).Then(undo, d))
		// The oracles excuse much if nothing is selected, because the operator may need at least one object.
		if d.Input.Listed || d.Input.Kind() == "Namespace" {
			d.Input.Manifest = action.SuppliedObject{Manifest: d.Input.Manifest}.Second().Manifest
			v.roundTrip(w.StartingWith(d).Then(action.Undo{Input: d.Input}, d))
		}
	})
}

// double queues the histories in which the list that yields an input gets a second item: from the start, late, and for a
// while. o is the input at the end of the world's run.
func (v *visitor) double(w world, in action.Input, o *state.Object) {
	s, twin := v.corpus.subject, action.SuppliedObject{Manifest: in.Manifest}.Second()
	s.queueHistory(action.UndoneInputs, w.With(twin))
	s.queueHistory(action.Inputs, w.With(twin).Then(action.Delete{}).JudgedBy(oracle.CleansUp))
	late := w.Then(action.Arrive{Supply: twin})
	v.notice(action.UndoneInputs, late, func() {
		if isRemovable(o) {
			v.roundTrip(late.Then(action.DeleteInput{Input: action.Input{Manifest: twin.Manifest}}))
		}
	})
}

// share queues the history in which an input changes that a second object of the sample's kind has too. The list by which
// the operator finds the objects to reconcile then has two items.
func (v *visitor) share(w world, in action.Input, change action.Action) {
	if v.corpus.first("shared", in.Kind()) {
		v.notice(action.UndoneInputs, w.Then(action.CreatePeer{Taken: action.ChildNames(v.corpus.subject.Subject), Changes: w.Initial}, change), nil)
	}
}
