package generate

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Every state of an input is undone, in up to two ways.
//
//   - The state holds from the start, and ends. An operator may rightly read an input only once, so only a restart judges
//     that history.
//   - The state begins after convergence, and ends. The input is then as it was, so an operator that reads it once ends like
//     one that follows it. All oracles judge such a round trip.

// A visitor leads the inputs of a corpus into states and out of them.
type visitor struct {
	corpus *worldCorpus
	runs   int
}

// maxStateRuns bounds the runs of a visitor.
const maxStateRuns = 160

// attempt spawns the task that runs a history, and passes it to then if it has happened as planned. A history that has not
// is only searched for a fatal failure.
func (v *visitor) attempt(priority action.Priority, h action.History, then func(world)) {
	s := v.corpus.subject
	if h.Script(&s.Target).Unusable {
		return
	}
	s.later(priority, func(t *loop.T) {
		if v.runs == maxStateRuns {
			return
		}
		v.runs++
		switch r, leftOut := s.attempt(t, priority, Shard{}, h); {
		case leftOut:
		case skipReason(r) != "":
			s.evaluate(priority, h, h.Script(&s.Target), r)
		default:
			then(world{History: h, run: r})
		}
	})
}

// notice queues a history whose last action the operator must not miss. If the history passes and the operator reacts to
// that action, then is called. It may be nil.
func (v *visitor) notice(priority action.Priority, h action.History, then func()) {
	v.attempt(priority, h.JudgedBy(oracle.RestartChangesNothing), func(w world) {
		if v.corpus.judge(w) && then != nil && v.corpus.reacts(w) {
			then()
		}
	})
}

// reacts reports whether a history passes, and the operator changes an object after the last action.
func (c *worldCorpus) reacts(w world) bool {
	steps, at := w.run.Trace.Steps, c.lastAction(w)
	i := slices.IndexFunc(steps, func(step engine.Step) bool { return step.At >= at })
	return !w.run.Red() && i >= 0 && run.Wrote(steps[i:], c.subject.Processes)
}

// lastAction returns the time of the last action of a history that has one.
func (c *worldCorpus) lastAction(w world) time.Duration {
	return w.Script(&c.subject.Target).Starts[len(w.Steps)-1]
}

// visit queues the history that brings an input into a state. If the operator reacts, the round trip follows.
func (v *visitor) visit(priority action.Priority, from action.History, enter, undo action.Action) {
	v.notice(priority, from.Then(enter), func() { v.roundTrip(from.Then(enter, undo)) })
}

// roundTrip queues a history that ends with the inputs with which it has begun.
func (v *visitor) roundTrip(h action.History) {
	v.attempt(action.UndoneInputs, h.JudgedBy(""), v.judgeUndone)
}

// judgeUndone reports the failures of a history that undoes a state. A state may rightly end the sample's work for good,
// and only a restart judges the history then.
func (v *visitor) judgeUndone(w world) {
	s := v.corpus.subject
	switch {
	case w.run.Red() && hasEnded(v.corpus.endOf(w).Holding(s.Manifest)):
		s.Tally.Histories++
		v.notice(action.UndoneInputs, w.History, nil)
	case v.repeatsComplaint(w):
		s.Tally.Histories++
	default:
		v.corpus.judge(w)
	}
}

// repeatsComplaint reports whether a status still misses a restored object because of a known mistake, such as a condition
// that never changes back.
func (v *visitor) repeatsComplaint(w world) bool {
	s := v.corpus.subject
	differences := s.observer().differencesOf(w.run.Violations...)
	return FailedCheck(w.run, oracle.ComplaintsEnd) != nil && !hasFatalFailure(w.run) && len(differences) > 0 &&
		slices.ContainsFunc(s.explained, func(known symptom) bool { return known.explains(differences[0]) })
}

func (c *worldCorpus) endOf(w world) state.Snapshot {
	return state.NewLedger(w.run.Trace, c.subject.Processes).End()
}

func hasEnded(o *state.Object) bool { return o == nil || state.IsFinished(o) || state.HasFailed(o) }

// undoFromStart queues the history in which an input begins in a state, and leaves it. then, which may be nil,
// is called if the history passes and the operator reacts to the last action.
func (v *visitor) undoFromStart(w world, d action.Departure, then func()) {
	v.notice(action.UndoneInputs, w.StartingWith(d).Then(action.Undo{Input: d.Input}), then)
}

// vacate queues the history in which the object of another owner has the name of a child, and is deleted. The history has a
// verdict only if that object has held the operator up. An operator that works with the object has nothing to wait for.
func (v *visitor) vacate(from world, child action.Input) {
	s, other := v.corpus.subject, action.Occupy(child.Manifest)
	h := from.With(other).Then(action.DeleteInput{Input: action.Input{Manifest: other.Manifest}})
	v.attempt(action.UndoneInputs, h, func(w world) {
		usual, taken := v.corpus.endOf(from), state.StateAt(w.run.Trace, s.Processes, v.corpus.lastAction(w)-time.Second)
		o := taken.Holding(other.Manifest)
		isHeldUp := len(taken.Children()) < len(usual.Children())-1 ||
			slices.ContainsFunc(taken.NewTroubles(usual), func(t state.Trouble) bool { return !t.OfPods() }) ||
			!slices.Equal(conditionsOf(taken.Holding(s.Manifest)), conditionsOf(usual.Holding(s.Manifest)))
		if o != nil && !o.IsWrittenByOperator() && isHeldUp {
			v.judgeUndone(w)
		} else {
			s.Tally.Histories++
		}
	})
}

// conditionsOf returns the sorted types of the true conditions of an object, which may be nil.
func conditionsOf(o *state.Object) (all []string) {
	if o == nil {
		return nil
	}
	for _, condition := range jsonobj.Items(o.Content(), "status", "conditions") {
		if condition["status"] == "True" {
			all = append(all, jsonobj.String(condition, "type"))
		}
	}
	slices.Sort(all)
	return all
}

// isRemovable reports whether the deletion of an object, which may be nil, takes effect at once and can be undone. A Namespace
// takes its content along, and a Node its pods.
func isRemovable(o *state.Object) bool {
	return o != nil && o.Ref.Kind != "Namespace" && o.Ref.Kind != "Node" && jsonobj.Field(o.Content(), "metadata", "finalizers") == nil
}

// withdraw queues the histories in which a supply that has led from one world to another is deleted, if the operator can do
// without the supply. Such an object may be what holds the operator up, as a lock does.
func (v *visitor) withdraw(from, w world, need action.Offer, supply action.SuppliedObject) {
	isRequired := !need.IsList && !need.MayBeOwn
	if isRequired || !v.corpus.works(from) || !isRemovable(v.corpus.endOf(w).Holding(supply.Manifest)) {
		return
	}
	deletion := action.DeleteInput{Input: action.Input{Manifest: supply.Manifest}}
	v.notice(action.UndoneInputs, w.Then(deletion), nil)
	// An operator that waits for the object may rightly keep what it has made of it.
	end := v.corpus.endOf(from)
	hasActed := end.SaysReady() || len(end.Children()) > 0
	if end.Healthy() && hasActed {
		v.roundTrip(from.Then(action.Arrive{Supply: supply}, deletion))
	}
}
