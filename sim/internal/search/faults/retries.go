package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// awaitRetries returns r, the run of a case with faults. If r fails only because it ends before a retry that repairs the
// state, the result has the checks of a longer run instead. It keeps the trace of r, from which the search derives schedules.
func (p *Player) awaitRetries(r *run.Result, c loop.Case) *run.Result {
	if r.Status != run.Judged {
		return r
	}
	failed := p.analyzer.Violations(r)
	isLasting := func(name string) bool {
		return !consequence.HealingApplies(p.Story, name) || p.analyzer.FailsAnyway(name)
	}
	if len(failed) == 0 || slices.ContainsFunc(failed, isLasting) || !p.mayRetry(r) {
		return r
	}
	c.Aftermath.Wait = consequence.PastBackoff
	c.Stacks = false
	later := p.execute(c)
	if later.Status != run.Judged || len(p.analyzer.Violations(later)) > 0 {
		return r
	}
	isUndecided := func(k check.Result) bool { return k.Vacuous && slices.Contains(failed, k.Name) }
	if slices.ContainsFunc(later.Checks, isUndecided) {
		return r
	}
	repaired := *r
	repaired.Checks = later.Checks
	repaired.Violations = later.Violations
	return &repaired
}

// mayRetry reports whether a retry may be due at the end of a failing run. The work queues tell a retry from a resync, which
// would hide a missing requeue or watch. A controller without a traced queue may always be in its back-off.
func (p *Player) mayRetry(r *run.Result) bool {
	if state := p.analyzer.Cause(r).State; state == check.KeyDropped || state == check.KeyLost {
		return false
	}
	hasQueue := false
	for id, key := range p.keysAtEnd(r.Trace) {
		hasQueue = hasQueue || p.underTest[id.process]
		if key.AwaitsRetry(p.reference.keys[id]) {
			return true
		}
	}
	return !hasQueue
}

// A queueKey identifies a key of a work queue in different runs.
type queueKey struct{ process, queue, name string }

// keysAtEnd returns the keys in all work queues, because a controller may also wait for the retry of a neighbour.
func (p *Player) keysAtEnd(t *engine.Trace) map[queueKey]*check.Key {
	keys := map[queueKey]*check.Key{}
	for _, key := range check.Keys(t, t.End, check.Limiters(p.Story.Expect)...) {
		keys[queueKey{key.Process, key.Queue, key.Name}] = key
	}
	return keys
}
