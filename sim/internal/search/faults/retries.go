package faults

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// awaitRetries returns r, the run of a case with faults. If r fails only because it ends before a retry that repairs the
// state, the result has the checks of a longer run instead. It keeps the trace of r, from which the search derives schedules.
func (p *Player) awaitRetries(r *run.Result, c loop.Case) *run.Result {
	if r.Status != run.Judged {
		return r
	}
	failed := p.analyzer.Violations(r)
	isLasting := func(name string) bool {
		return !consequence.HealingApplies(p.Scenario, name) || p.analyzer.FailsAnyway(name)
	}
	if len(failed) == 0 || slices.ContainsFunc(failed, isLasting) {
		return r
	}
	deadline := p.analyzer.FirstFailed(r).At
	retrying := retryingProcesses(p, r, deadline, slices.ContainsFunc(c.Schedule, fault.IsStall))
	if len(retrying) == 0 {
		return r
	}
	c.Aftermath.Wait = consequence.PastBackoff
	c.Stacks = false
	later := p.execute(c)
	if later.Status != run.Judged || len(p.analyzer.Violations(later)) > 0 {
		return r
	}
	isUndecided := func(k check.Result) bool { return k.Vacuous && slices.Contains(failed, k.Name) }
	if slices.ContainsFunc(later.Checks, isUndecided) || !retriesAfter(later.Trace, deadline, retrying) {
		return r
	}
	repaired := *r
	repaired.Checks = later.Checks
	repaired.Violations = later.Violations
	return &repaired
}

// retryingProcesses returns the processes that may have a retry due after the deadline of a failing run, each with the latest time
// of that retry. The work queues tell a retry from a resync, which would hide a missing requeue or watch. Without a traced queue
// only the time does: a back-off that doubles never waits for longer than it has been failing. After a stall,
// any retry counts, because minutes of failures also make a back-off with jitter or another factor that long.
func retryingProcesses(p *Player, r *run.Result, deadline time.Duration, hasStall bool) map[string]time.Duration {
	if state := p.analyzer.Cause(r).State; state == check.KeyDropped || state == check.KeyLost {
		return nil
	}
	processes := map[string]time.Duration{}
	latest := 2 * (deadline - p.Bound)
	if hasStall {
		latest = r.Trace.End + consequence.PastBackoff
	}
	if latest > deadline {
		for process := range p.underTest {
			processes[process] = latest
		}
	}
	keys := keysAtEnd(p.Scenario, r.Trace)
	for id := range keys {
		delete(processes, id.process)
	}
	for id, key := range keys {
		if key.AwaitsRetry(p.reference.keys[id]) {
			processes[id.process] = r.Trace.End + consequence.PastBackoff
		}
	}
	return processes
}

// reactionTime is how long after a watch event a write counts as a reaction to that event.
const reactionTime = 10 * time.Second

// retriesAfter reports whether the first write of some processes after a deadline is in time for a retry, and no reaction to a new
// event. A neighbour's time-out may bring such an event, and so wake a controller that has dropped its work.
func retriesAfter(t *engine.Trace, deadline time.Duration, latest map[string]time.Duration) bool {
	lastEvent := map[string]time.Duration{}
	for i := range t.Steps {
		s := &t.Steps[i]
		switch {
		case s.At < deadline || latest[s.Point.Process] == 0:
		case cause.IsDelivery(s) && !check.Heartbeat(engine.Ref{Kind: s.Point.Kind}, nil):
			lastEvent[s.Point.Process] = s.At
		case run.IsSignificant(s):
			at, hasEvent := lastEvent[s.Point.Process]
			return s.At <= latest[s.Point.Process] && (!hasEvent || s.At-at > reactionTime)
		}
	}
	return false
}

// A queueKey identifies a key of a work queue in different runs.
type queueKey struct{ process, queue, name string }

// keysAtEnd returns the keys in all work queues, because a controller may also wait for the retry of a neighbour.
func keysAtEnd(s *run.LoadedScenario, t *engine.Trace) map[queueKey]*check.Key {
	keys := map[queueKey]*check.Key{}
	for _, key := range check.Keys(t, t.End, check.Limiters(s.Expect)...) {
		keys[queueKey{key.Process, key.Queue, key.Name}] = key
	}
	return keys
}
