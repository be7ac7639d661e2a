package narrate

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// sameReconcile bounds the time between two requests of one reconcile, for a program whose queue is not traced.
const sameReconcile = time.Second

// retry handles the case that a fault makes a request fail, and the operator never repeats the request. It
// then sets the conduct and the remedy of the account.
func (f *FailingRun) retry(a *render.Account) {
	steps := f.Run.Trace.Steps
	failed := f.lastStep(func(s *engine.Step) bool {
		return f.isTested(s.Point.Process) && gerunds[s.Point.Verb] != "" && s.Failed() && len(s.Changes) == 0 &&
			slices.ContainsFunc(f.Faults, func(injected engine.Fault) bool { return injected.Effect != nil && injected.Point == s.Point.String() })
	})
	if failed < 0 || f.lastStep(func(s *engine.Step) bool { return s.Point.Name() == steps[failed].Point.Name() }) > failed {
		return
	}
	who, process := actor(f.Run.Scenario, steps[failed].Point.Process), steps[failed].Point.Process
	traced := slices.ContainsFunc(f.Run.Trace.Notes, func(n engine.Note) bool { return n.Op == protocol.QueueGet && n.Process == process })
	again := slices.ContainsFunc(f.Run.Trace.Notes, func(n engine.Note) bool { return n.Op == protocol.QueueGet && n.Process == process && n.After > failed })
	switch {
	case traced && !again:
		a.Conduct, a.Remedy = []string{"the reconcile ends without an error or a requeue, and no event starts another"}, remedyOfAct[cause.DropsError]
		return
	case again:
		a.Conduct, a.Remedy = []string{who + " reconciles again, but never repeats that request"}, completeOnRetry
	default:
		a.Conduct, a.Remedy = []string{who + " never repeats that request"}, "requeue after an error, and record the work as done only after it succeeds"
	}
	a.Partial = f.earlierWrite(failed)
}

// completeOnRetry is the fix for a retry that finds part of the work done, and wrongly skips the rest.
const completeOnRetry = "skip work only if the cluster shows that all of it is done"

// earlierWrite describes the last write of the reconcile to which a step belongs, before that step. It returns ""
// if there is none.
func (f *FailingRun) earlierWrite(step int) string {
	steps, first := f.Run.Trace.Steps, 0
	for _, n := range f.Run.Trace.Notes {
		if n.Op == protocol.QueueGet && n.Process == steps[step].Point.Process && n.After <= step {
			first = n.After
		}
	}
	for i := step - 1; i >= first && steps[step].At-steps[i].At < sameReconcile; i-- {
		if s := &steps[i]; s.Point.Process == steps[step].Point.Process && changes(s) {
			if fields := changedFields(s.Changes[0]); len(fields) > 0 {
				return action(f.Run.Scenario, s) + " (" + enumerate(fields) + ")"
			}
			return action(f.Run.Scenario, s)
		}
	}
	return ""
}

// keyFate describes the last reconcile of the queue key that the failure is blamed on.
func (f *FailingRun) keyFate() []string {
	// With several controllers, the key may be another one's. The path of the code, where it is traced, knows better.
	hasPath := f.Mark.Condition != "" || slices.ContainsFunc(f.Run.Trace.Ran, func(r engine.Ran) bool { return len(r.Path) > 0 })
	if hasPath && f.Mark.Act != "" && f.Mark.Act != cause.RunsLast {
		return nil
	}
	for _, k := range check.Keys(f.Run.Trace, f.Check.At, check.Limiters(f.Run.Scenario.Expect)...) {
		if k.Process != f.Cause.Process || k.Queue != f.Cause.Queue || k.Name != f.Cause.Key {
			continue
		}
		logged := ""
		if logs := k.Logs(); len(logs) > 0 && !hasPath && f.Cause.Why != "" { // Why is a line in which the reference run differs
			logged = "; it logs: " + logs[len(logs)-1].Text
		}
		switch k.State() {
		case check.KeyDropped:
			return []string{"the last reconcile of " + k.Name + " ends without a requeue" + logged}
		case check.KeyWaits:
			return []string{"the next reconcile of " + k.Name + " comes too late, because its back-off or delay is too long" + logged}
		}
	}
	return nil
}
