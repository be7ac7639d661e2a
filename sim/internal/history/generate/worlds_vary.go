package generate

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const (
	// maxDecisiveRuns is how many runs give decisive values to the fields of one input.
	maxDecisiveRuns = 3
	// maxHeldKinds is how many kinds of children are kept terminating. One helper usually writes them all.
	maxHeldKinds = 3
)

// vary spawns the histories that bring an input of a world into other states. o is the input at the end of the world's run.
//
// No reference run can tell how such a history should end, because an operator may rightly read an input only once. Two
// things hold all the same: a restart must find no work left, and the deletion of the sample must finish.
func (c *worldCorpus) vary(w world, in action.Input, o *state.Object) {
	s := c.subject
	isHome := in.Kind() == "Namespace" && o.Ref.Name == cmp.Or(jsonobj.String(s.Manifest, "metadata", "namespace"), "default")
	if in.Kind() == "Node" || isHome { // follow removes a Node, and the actions of the cluster do the rest
		return
	}
	if in.IsChild {
		c.varyChild(w, in, o)
		return
	}
	if !c.first("input", in, in.NamedBy, w.selection) {
		return
	}
	c.varyStatus(w, in, o)
	c.remove(w, in, jsonobj.Field(o.Content(), "metadata", "finalizers") == nil)
	// The sample's own references are changed and restored by the actions of package action.
	if in.NamedBy != "" || !slices.ContainsFunc(s.References, func(other map[string]any) bool { return jsonobj.SameObject(other, in.Manifest) }) {
		c.varyFields(w, in, o)
		if isRemovable(o) {
			c.visitor.roundTrip(w.Then(action.DeleteInput{Input: in, Restored: true}))
		}
	}
	if in.Listed {
		c.visitor.double(w, in, o)
	}
	for _, d := range s.Surroundings.Departures(in) {
		if d.Changes = ofOthers(d.Changes, o); len(d.Changes) > 0 {
			c.visitor.depart(w, d)
		}
	}
}

// varyChild is vary for a child.
func (c *worldCorpus) varyChild(w world, in action.Input, o *state.Object) {
	if !c.first("input", in) {
		return
	}
	c.varyStatus(w, in, o)
	if action.IsRestorable(in.Manifest) && c.heldKinds < maxHeldKinds && c.first("child", in.Kind()) {
		c.heldKinds++
		c.subject.queueHistory(action.MoreInputs, w.Then(action.HoldInput{Input: in}).JudgedBy(oracle.Repairs))
		c.visitor.vacate(w, in)
	}
}

// depart queues the histories that bring an input into a state and out of it.
func (v *visitor) depart(w world, d action.Departure) {
	v.notice(action.MoreInputs, w.Then(d), func() {
		v.roundTrip(w.Then(d, action.Undo{Input: d.Input}))
		v.share(w, d.Input, d)
		if d.State == action.SecondItem { // the order of two items may differ between reconciles, and each item needs its clean-up
			v.corpus.subject.queueHistory(action.UndoneInputs, w.StartingWith(d))
			v.corpus.thenDelete(action.UndoneInputs, w, d)
		}
	})
	if d.State != action.Changed { // the end of that state is just another change
		v.undoFromStart(w, d, nil)
	}
}

// remove queues the histories in which an input of someone else disappears before the sample does. In the first, both are
// deleted together, as kubectl deletes the objects of a file. In the second, the operator has time to react. mayHold lets
// a foreign finalizer delay that second deletion.
func (c *worldCorpus) remove(w world, in action.Input, mayHold bool) {
	together := w.Then(action.DeleteInput{Input: in}, action.Delete{}).JudgedBy(oracle.CleansUp)
	together.Steps[len(together.Steps)-1].After = time.Millisecond
	c.subject.queueHistory(action.Inputs, together)
	if mayHold {
		c.thenDelete(action.MoreInputs, w, action.HoldInput{Input: in})
	} else {
		c.thenDelete(action.MoreInputs, w, action.DeleteInput{Input: in})
	}
}

// thenDelete queues the history in which the user deletes the sample after an action in a world.
func (c *worldCorpus) thenDelete(priority action.Priority, w world, actions ...action.Action) {
	c.subject.queueHistory(priority, w.Then(actions...).Then(action.Delete{}).JudgedBy(oracle.CleansUp))
}

// ofOthers leaves out the changes of the fields that the operator writes, because the operator may rightly undo those.
func ofOthers(changes []delta.FieldChange, o *state.Object) []delta.FieldChange {
	return slices.DeleteFunc(slices.Clone(changes), func(change delta.FieldChange) bool {
		by, _ := o.Writer(change.Path.String())
		return by == state.ByOperator
	})
}

// varyFields changes many fields of an input at once, and undoes that.
func (c *worldCorpus) varyFields(w world, in action.Input, o *state.Object) {
	packs := func(changes []delta.FieldChange, limit int) [][]delta.FieldChange {
		all := action.PackChanges(ofOthers(changes, o), maxBatch)
		return all[:min(len(all), limit)]
	}
	generated, decisive := c.subject.Surroundings.Changes(in)
	undo := action.Undo{Input: in}
	for _, pack := range packs(generated, 1) {
		c.change(action.Departure{Input: in, State: action.Changed, Changes: pack}, func(d action.Departure) action.History {
			return w.Then(d).JudgedBy(oracle.RestartChangesNothing)
		}, func(d action.Departure, changed world) {
			if c.reacts(changed) {
				c.visitor.roundTrip(w.Then(d, undo))
				c.visitor.undoFromStart(w, d, nil)
				c.visitor.share(w, in, d)
			}
		})
	}
	for _, pack := range packs(decisive, maxDecisiveRuns) {
		c.change(action.Departure{Input: in, State: action.Changed, Changes: pack}, func(d action.Departure) action.History {
			return w.Then(d, action.Delete{}).JudgedBy(oracle.CleansUp)
		}, func(d action.Departure, _ world) {
			c.visitor.undoFromStart(w, d, nil)
			c.visitor.visit(action.UndoneInputs, w.History, d, undo)
		})
	}
}

// change queues the history that makes some changes of an input, and passes its run to then. If the API server rejects the
// changes, each half gets a history.
func (c *worldCorpus) change(d action.Departure, historyOf func(action.Departure) action.History, then func(action.Departure, world)) {
	c.subject.tryLater(action.Inputs, Shard{}, historyOf(d), func(r *run.Result) {
		if r != nil {
			then(d, world{History: historyOf(d), run: r})
		} else if n := len(d.Changes); n > 1 && c.probes < maxWorldProbes {
			c.probes++
			for _, half := range [][]delta.FieldChange{d.Changes[:n/2], d.Changes[n/2:]} {
				c.change(action.Departure{Input: d.Input, State: d.State, Changes: half}, historyOf, then)
			}
		}
	})
}
