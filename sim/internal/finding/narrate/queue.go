package narrate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// burst describes a key that is retried without back-off.
func (f *FailingRun) burst() render.Account {
	b := state.FirstRetryBurst(f.Run.Trace)
	if b == nil {
		return render.Account{}
	}
	fails := "the reconcile"
	if b.Failed >= 0 {
		fails = action(f.Run.Scenario, &f.Run.Trace.Steps[b.Failed])
	}
	return render.Account{
		Title: actor(f.Run.Scenario, b.Process) + " retries " + b.Key + " without back-off",
		Effect: []string{fmt.Sprintf("while %s fails, the key is reconciled %d times in %s",
			fails, state.BurstRetries, span((b.To - b.From).Round(time.Millisecond)))},
	}
}

// lostWakeUp sets the conduct and the remedy of an account if a traced queue shows that the reconcile with the marked line
// has dropped its key, and that a delayed event has come too late for that reconcile and has enqueued nothing.
func (f *FailingRun) lostWakeUp(a *render.Account) {
	if f.Mark.Act != cause.Skips || len(f.Faults) == 0 {
		return
	}
	for _, k := range check.Keys(f.Run.Trace, f.Check.At) {
		isOtherKey := f.Mark.Key != "" && [2]string{k.Queue, k.Name} != [2]string{f.Mark.Queue, f.Mark.Key}
		if isOtherKey || !f.isTested(k.Process) || k.State() != check.KeyDropped || !f.passesMark(&k.Attempts[len(k.Attempts)-1]) {
			continue
		}
		if event := f.lateEvent(k); event != nil {
			a.Conduct = []string{fmt.Sprintf("the reconcile of %s returns without a requeue, and %s, which arrives later, does not enqueue it", k.Name, news(event.Point))}
			a.Remedy = "requeue the key, or enqueue it when the cache receives " + withArticle(state.BareKind(event.Point.Kind))
			return
		}
	}
}

// passesMark reports whether the marked function runs during an attempt.
func (f *FailingRun) passesMark(a *check.Attempt) bool {
	return slices.ContainsFunc(cmp.Or(f.Detailed, f.Run).Trace.Ran, func(r engine.Ran) bool {
		return a.FirstStep <= r.After && r.After <= a.LastStep && a.Start <= r.At && r.At <= a.End &&
			slices.ContainsFunc(r.Path, func(w *engine.Waypoint) bool { return w.File == f.Mark.File && w.Function == f.Mark.Function })
	})
}

// lateEvent returns the first watch event that a fault has delayed beyond the start of a key's last reconcile, or nil.
func (f *FailingRun) lateEvent(k *check.Key) *engine.Step {
	steps := f.Run.Trace.Steps
	for i := k.Attempts[len(k.Attempts)-1].FirstStep; i < len(steps); i++ {
		s := &steps[i]
		isDelayed := slices.ContainsFunc(f.Faults, func(fault engine.Fault) bool { return fault.Delay > 0 && fault.Point == s.Point.String() })
		if s.Point.Process == k.Process && s.Point.Verb == engine.VerbDeliver && isDelayed {
			return s
		}
	}
	return nil
}
