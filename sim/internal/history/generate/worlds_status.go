package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// varyStatus spawns the candidates in which a Job fails, or in which the absent controller of a custom input reports a status.
func (c *worldCorpus) varyStatus(w world, in action.Input, o *state.Object) {
	if in.IsChild && o.Ref.Kind == "Job" && len(w.Steps) == 0 && c.first("job") {
		c.proceed(w, in, action.FailJob{Key: o.Ref.Key()})
	}
	if o.Custom && !hasStatusOfOperator(o) && c.first("status", in.Kind(), w.selection) {
		if results := c.subject.Surroundings.Results(in); results.AreNew {
			c.proceed(w, in, action.SetStatus{Input: in, Status: results.Ready})
		}
		for _, status := range c.subject.Surroundings.Statuses(in) {
			c.proceed(w, in, action.SetStatus{Input: in, Status: status})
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
// code for a child or for an input that is ready, the result is a world.
func (c *worldCorpus) proceed(from world, in action.Input, act action.Action) {
	s := c.subject
	s.later(action.Inputs, func(t *loop.T) {
		w, ok := c.probe(t, action.Inputs, from, from.Then(act).JudgedBy(oracle.RestartChangesNothing))
		if !ok || !c.judge(w) {
			return
		}
		w.Oracle = ""
		set, isSet := act.(action.SetStatus)
		isReady, isNovel := set.Status.Regress != nil, c.isNovel(w)
		switch {
		case isReady && isNovel:
			c.visitor.visit(action.Inputs, w.History, action.SetStatus{Input: in, Status: *set.Status.Regress}, action.Recover(set))
		case isReady: // the operator may ask for what the input names before it looks at the status
			c.supply(w, s.Surroundings.Needs(w.run))
		case isSet && (isNovel || c.reacts(w)):
			c.visitor.recoverFrom(w, in)
		}
		if isNovel && (in.IsChild || isReady) {
			c.join(w)
		}
	})
}

// recoverFrom queues the history in which an input becomes ready after another status, unless that status has ended the
// work. An operator may rightly remember a failure.
func (v *visitor) recoverFrom(w world, in action.Input) {
	end := v.corpus.endOf(w)
	h := w.Then(action.Recover{Input: in, Status: v.corpus.subject.Surroundings.Results(in).Ready})
	switch o := end.Holding(in.Manifest); {
	case o == nil || state.IsFinished(o) || in.IsChild && hasEnded(end.Holding(v.corpus.subject.Manifest)):
	case state.HasFailed(o):
		v.notice(action.UndoneInputs, h, nil)
	default:
		v.roundTrip(h)
	}
}

// varyResults queues the histories in which the results of a ready input change. It does so again once an object that the
// input names exists, because the operator may not get to the other results before.
func (v *visitor) varyResults(w world, in action.Input, inputs []action.Input, o *state.Object) {
	isReady := !in.IsChild && in.Manifest["status"] != nil
	for _, set := range statusesIn(w) {
		if jsonobj.SameObject(set.Input.Manifest, in.Manifest) {
			isReady = set.Status.Regress != nil
		}
	}
	if !isReady || o == nil || !o.Custom || hasStatusOfOperator(o) {
		return
	}
	results := v.corpus.subject.Surroundings.Results(action.Input{Manifest: o.Content()})
	names := slices.ContainsFunc(inputs, func(other action.Input) bool { return other.NamedBy == in.Kind() })
	if results.Ready.Fields == nil || results.AreNew || !v.corpus.first("results", in.Kind(), names) {
		return
	}
	undo := action.Recover{Input: in, Status: results.Ready}
	if names {
		results.Later = append(results.Later, *results.Ready.Regress)
	}
	for _, status := range results.Later {
		v.visit(action.UndoneInputs, w.History, action.SetStatus{Input: in, Status: status}, undo)
	}
}

// statusesIn returns the writes of statuses that lead to a world.
func statusesIn(w world) (all []action.SetStatus) {
	for _, step := range w.Steps {
		if set, is := step.Action.(action.SetStatus); is {
			all = append(all, set)
		}
	}
	return all
}
