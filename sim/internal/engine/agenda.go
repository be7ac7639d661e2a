package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// offer adds a decision to the queue of pending work and assigns its occurrence number (Point.N).
// It is due after the given delay, plus any delay that a fault adds.
func (e *Engine) offer(p Point, after time.Duration, w work) *item {
	it := e.newItem(p, w)
	e.add(it, e.now+after+e.faultDelay(it.point))
	return it
}

// newItem creates a decision and assigns its occurrence number (Point.N), without queuing it.
func (e *Engine) newItem(p Point, w work) *item {
	p.N = 0
	t := e.counterOf(p)
	t.n++
	p.N = t.n
	if e.cfg.Inject != nil {
		e.inject(p, w)
	}
	if e.patterns != nil {
		e.matchPatterns(p, w)
	}
	return &item{point: p, counter: t, raised: e.now, work: w}
}

// faultDelay returns the delay that an injected fault adds to a decision, and marks that fault as
// applied.
func (e *Engine) faultDelay(p Point) time.Duration {
	plan := e.faultAt(p)
	if plan == nil || plan.Delay == 0 {
		return 0
	}
	e.markApplied(plan, e.now+plan.Delay)
	return plan.Delay
}

// Elapsed implements Clock.
func (e *Engine) Elapsed() time.Duration { return e.now }

// Wall implements Clock.
func (e *Engine) Wall() time.Time { return e.cfg.Start.Add(e.now) }

// Rand implements Gate.
func (e *Engine) Rand() *rand.Rand { return e.rand }

// After implements Gate.
func (e *Engine) After(p Point, delay time.Duration, run func() Outcome) (cancel func()) {
	it := e.offer(p, delay, funcWork(run))
	return func() { e.drop(it) }
}

// Submit implements Gate.
func (e *Engine) Submit(p Point, run func() Outcome) (cancel func()) {
	return e.After(p, e.takeToken(p)+e.cfg.Latency.Request, run)
}

// isPassive reports whether a verb is something that happens to a process, as opposed to a request
// or call that it makes.
func isPassive(verb string) bool {
	switch verb {
	case VerbDeliver, VerbAnswer, VerbStart, VerbStop, VerbSteal, VerbCommit, VerbDisconnect:
		return true
	}
	return false
}

// An item is a pending decision, such as a request to answer or a watch event to deliver. It waits
// in Engine.agenda until it is due.
type item struct {
	point    Point
	counter  *counter // that of the point's name
	raised   time.Duration
	due      time.Duration
	seq      uint64
	work     work
	worker   string // as in Step
	foreseen bool   // Foresee has already returned this decision's action ahead of time

	deferredTo time.Duration // the end of the outage for which the decision has been postponed

	// These hold the retry delay and the writes so far of a request that waits for a webhook.
	retryDelay time.Duration
	changes    []Change
}

// before orders items by due time, then by the order in which they were added.
func (i *item) before(o *item) int {
	return cmp.Or(cmp.Compare(i.due, o.due), cmp.Compare(i.seq, o.seq))
}

// add inserts an item into the queue of pending decisions, with the given due time.
func (e *Engine) add(it *item, due time.Duration) {
	e.seq++
	it.seq, it.due = e.seq, due
	at, _ := e.position(it)
	e.agenda = slices.Insert(e.agenda, at, it)
}

// position returns the index of an item in the queue of pending decisions, and whether it is there.
func (e *Engine) position(it *item) (at int, planned bool) {
	return slices.BinarySearchFunc(e.agenda, it, (*item).before)
}

// drop removes an item from the queue of pending decisions, if it is there.
func (e *Engine) drop(it *item) {
	if at, planned := e.position(it); planned {
		e.agenda = slices.Delete(e.agenda, at, at+1)
	}
}

// next removes and returns the first item that is due at now. It returns nil if there is none.
func (e *Engine) next(now time.Duration) *item {
	if len(e.agenda) == 0 || e.agenda[0].due > now {
		return nil
	}
	it := e.agenda[0]
	e.agenda = slices.Delete(e.agenda, 0, 1)
	return it
}
