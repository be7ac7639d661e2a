package histories

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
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
func (c *worldCorpus) vary(w world, in history.Input, o *state.Object) {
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
	// The sample's own references are changed and restored by the actions of package history.
	if in.NamedBy != "" || !slices.ContainsFunc(s.References, func(other map[string]any) bool { return jsonobj.SameObject(other, in.Manifest) }) {
		c.varyFields(w, in, o)
		if isRemovable(o) {
			c.visitor.roundTrip(w.Then(history.DeleteInput{Input: in, Restored: true}))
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
func (c *worldCorpus) varyChild(w world, in history.Input, o *state.Object) {
	if !c.first("input", in) {
		return
	}
	c.varyStatus(w, in, o)
	if history.IsRestorable(in.Manifest) && c.heldKinds < maxHeldKinds && c.first("child", in.Kind()) {
		c.heldKinds++
		c.subject.queueHistory(history.MoreInputs, w.Then(history.HoldInput{Input: in}).JudgedBy(oracle.Repairs))
		c.visitor.vacate(w, in)
	}
}

// depart queues the histories that bring an input into a state and out of it.
func (v *visitor) depart(w world, d history.Departure) {
	v.notice(history.MoreInputs, w.Then(d), func() {
		v.roundTrip(w.Then(d, history.Undo{Input: d.Input}))
		v.share(w, d.Input, d)
		if d.State == history.SecondItem { // the order of two items may differ between reconciles, and each item needs its clean-up
			v.corpus.subject.queueHistory(history.UndoneInputs, w.StartingWith(d))
			v.corpus.thenDelete(history.UndoneInputs, w, d)
		}
	})
	if d.State != history.Changed { // the end of that state is just another change
		v.undoFromStart(w, d, nil)
	}
}

// remove queues the histories in which an input of someone else disappears before the sample does. In the first, both are
// deleted together, as kubectl deletes the objects of a file. In the second, the operator has time to react. mayHold lets
// a foreign finalizer delay that second deletion.
func (c *worldCorpus) remove(w world, in history.Input, mayHold bool) {
	together := w.Then(history.DeleteInput{Input: in}, history.Delete{}).JudgedBy(oracle.CleansUp)
	together.Steps[len(together.Steps)-1].After = time.Millisecond
	c.subject.queueHistory(history.Inputs, together)
	if mayHold {
		c.thenDelete(history.MoreInputs, w, history.HoldInput{Input: in})
	} else {
		c.thenDelete(history.MoreInputs, w, history.DeleteInput{Input: in})
	}
}

// thenDelete queues the history in which the user deletes the sample after an action in a world.
func (c *worldCorpus) thenDelete(priority history.Priority, w world, actions ...history.Action) {
	c.subject.queueHistory(priority, w.Then(actions...).Then(history.Delete{}).JudgedBy(oracle.CleansUp))
}

// ofOthers leaves out the changes of the fields that the operator writes, because the operator may rightly undo those.
func ofOthers(changes []delta.FieldChange, o *state.Object) []delta.FieldChange {
	return slices.DeleteFunc(slices.Clone(changes), func(change delta.FieldChange) bool {
		by, _ := o.Writer(change.Path.String())
		return by == state.ByOperator
	})
}

// varyFields changes many fields of an input at once, and undoes that.
func (c *worldCorpus) varyFields(w world, in history.Input, o *state.Object) {
	packs := func(changes []delta.FieldChange, limit int) [][]delta.FieldChange {
		all := history.PackChanges(ofOthers(changes, o), maxBatch)
		return all[:min(len(all), limit)]
	}
	generated, decisive := c.subject.Surroundings.Changes(in)
	undo := history.Undo{Input: in}
	for _, pack := range packs(generated, 1) {
		c.change(history.Departure{Input: in, State: history.Changed, Changes: pack}, func(d history.Departure) history.History {
			return w.Then(d).JudgedBy(oracle.RestartChangesNothing)
		}, func(d history.Departure, changed world) {
			if c.reacts(changed) {
				c.visitor.roundTrip(w.Then(d, undo))
				c.visitor.undoFromStart(w, d, nil)
				c.visitor.share(w, in, d)
			}
		})
	}
	for _, pack := range packs(decisive, maxDecisiveRuns) {
		c.change(history.Departure{Input: in, State: history.Changed, Changes: pack}, func(d history.Departure) history.History {
			return w.Then(d, history.Delete{}).JudgedBy(oracle.CleansUp)
		}, func(d history.Departure, _ world) {
			c.visitor.undoFromStart(w, d, nil)
			c.visitor.visit(history.UndoneInputs, w.History, d, undo)
		})
	}
}

// change queues the history that makes some changes of an input, and passes its run to then. If the API server rejects the
// changes, each half gets a history.
func (c *worldCorpus) change(d history.Departure, historyOf func(history.Departure) history.History, then func(history.Departure, world)) {
	c.subject.tryLater(history.Inputs, Shard{}, historyOf(d), func(r *simrun.Result) {
		if r != nil {
			then(d, world{History: historyOf(d), run: r})
		} else if n := len(d.Changes); n > 1 && c.probes < maxWorldProbes {
			c.probes++
			for _, half := range [][]delta.FieldChange{d.Changes[:n/2], d.Changes[n/2:]} {
				c.change(history.Departure{Input: d.Input, State: d.State, Changes: half}, historyOf, then)
			}
		}
	})
}
