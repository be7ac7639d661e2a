package histories

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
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
	if in.Kind() == "Node" || !c.first("input", in) { // follow removes a Node, and the actions of the cluster do the rest
		return
	}
	c.varyStatus(w, in, o)
	if in.IsChild {
		if history.IsRestorable(in.Manifest) && c.heldKinds < maxHeldKinds && c.first("child", in.Kind()) {
			c.heldKinds++
			s.queueHistory(history.MoreInputs, w.Then(history.HoldInput{Input: in}).JudgedBy(oracle.Repairs))
		}
		return
	}
	c.remove(w, in, jsonobj.Field(o.Content(), "metadata", "finalizers") == nil)
	if !slices.ContainsFunc(s.References, func(other map[string]any) bool { return jsonobj.SameObject(other, in.Manifest) }) {
		c.varyFields(w, in, o)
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

// varyFields changes many fields of an input at once. It leaves out the fields that the operator writes, because the
// operator may rightly undo such a change.
func (c *worldCorpus) varyFields(w world, in history.Input, o *state.Object) {
	packs := func(changes []delta.Change, limit int) [][]delta.Change {
		all := history.PackChanges(slices.DeleteFunc(slices.Clone(changes), func(change delta.Change) bool {
			by, _ := o.Writer(change.Path.String())
			return by == state.ByOperator
		}), maxBatch)
		return all[:min(len(all), limit)]
	}
	generated, decisive := c.subject.Surroundings.Changes(in)
	for _, pack := range packs(generated, 1) {
		c.change(pack, func(changes []delta.Change) history.History {
			return w.Then(history.ChangeInput{Input: in, Changes: changes}).JudgedBy(oracle.RestartChangesNothing)
		})
	}
	for _, pack := range packs(decisive, maxDecisiveRuns) {
		c.change(pack, func(changes []delta.Change) history.History {
			return w.Then(history.ChangeInput{Input: in, Changes: changes}, history.Delete{}).JudgedBy(oracle.CleansUp)
		})
	}
}

// change queues the history that makes some changes of an input. If the API server rejects them, each half gets a history.
func (c *worldCorpus) change(changes []delta.Change, historyOf func([]delta.Change) history.History) {
	c.subject.tryLater(history.Inputs, Shard{}, historyOf(changes), func(r *simrun.Result) {
		if r == nil && len(changes) > 1 && c.probes < maxWorldProbes {
			c.probes++
			c.change(changes[:len(changes)/2], historyOf)
			c.change(changes[len(changes)/2:], historyOf)
		}
	})
}

// varyStatus spawns the candidates in which a Job fails, or in which the absent controller of a custom input reports a status.
func (c *worldCorpus) varyStatus(w world, in history.Input, o *state.Object) {
	if in.IsChild && o.Ref.Kind == "Job" && len(w.Steps) == 0 && c.first("job") {
		c.proceed(w, in, history.FailJob{Key: o.Ref.Key()})
	}
	if o.Custom && !hasStatusOfOperator(o) && c.first("status", in.Kind()) {
		for _, status := range c.subject.Surroundings.Statuses(in) {
			c.proceed(w, in, history.SetStatus{Input: in, Status: status})
		}
	}
}

// hasStatusOfOperator reports whether the operator has changed an object's status, and so is its controller.
func hasStatusOfOperator(o *state.Object) bool {
	for i, r := range o.Revisions[1:] {
		if r.By == state.ByOperator && !jsonobj.Equal(r.Content["status"], o.Revisions[i].Content["status"]) {
			return true
		}
	}
	return false
}

// proceed spawns the task that continues a world with a change of an input's status. If that makes the operator run new
// code for a child, the result is a world.
func (c *worldCorpus) proceed(from world, in history.Input, action history.Action) {
	s := c.subject
	s.later(history.Inputs, func(t *loop.T) {
		w, ok := c.probe(t, history.Inputs, from, from.Then(action).JudgedBy(oracle.RestartChangesNothing))
		if !ok || !c.judge(w) || !c.isNovel(w) {
			return
		}
		if set, _ := action.(history.SetStatus); set.Status.Regress != nil {
			s.queueHistory(history.Inputs, w.Then(history.SetStatus{Input: in, Status: *set.Status.Regress}))
		}
		if in.IsChild {
			c.join(w)
		}
	})
}
