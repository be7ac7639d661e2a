package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// offer raises a decision: it counts the name, applies the schedule and puts the
// item on the agenda.
func (e *Engine) offer(p Point, after time.Duration, w work) *item {
	it := e.raise(p, w)
	e.add(it, e.now+after+e.extra(it.point))
	return it
}

// raise names a decision without putting it on the agenda yet.
func (e *Engine) raise(p Point, w work) *item {
	p.N = 0
	t := e.tallyOf(p)
	t.n++
	p.N = t.n
	return &item{point: p, raised: e.now, work: w}
}

// extra is the schedule's delay of a decision.
func (e *Engine) extra(p Point) time.Duration {
	plan := e.plan(p)
	if plan == nil || plan.Delay == 0 {
		return 0
	}
	e.apply(plan, e.now+plan.Delay)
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
	it := e.offer(p, delay, part(run))
	return func() { e.drop(it) }
}

// Submit implements Gate.
func (e *Engine) Submit(p Point, run func() Outcome) (cancel func()) {
	return e.After(p, e.cfg.Latency.Request, run)
}

// befalls tells whether a decision happens to a process, and is none of its own
// requests or calls.
func befalls(verb string) bool {
	return verb == VerbDeliver || verb == VerbAnswer || verb == VerbStart || verb == VerbStop || verb == VerbSteal
}

// An item is one decision that waits for its turn.
type item struct {
	point    Point
	raised   time.Duration
	due      time.Duration
	seq      uint64
	work     work
	foreseen bool // its action is known outside already

	// Of one that a webhook keeps from its end.
	pause   time.Duration
	changes []Change
}

// before orders items by due time, then by the order in which they were raised.
func (i *item) before(o *item) int {
	return cmp.Or(cmp.Compare(i.due, o.due), cmp.Compare(i.seq, o.seq))
}

// add puts an item on the agenda, due at an instant.
func (e *Engine) add(it *item, due time.Duration) {
	e.seq++
	it.seq, it.due = e.seq, due
	at, _ := e.place(it)
	e.agenda = slices.Insert(e.agenda, at, it)
}

// place is where an item is on the agenda; planned is false if it is not there.
func (e *Engine) place(it *item) (at int, planned bool) {
	return slices.BinarySearchFunc(e.agenda, it, (*item).before)
}

// drop takes an item off the agenda, wherever it is.
func (e *Engine) drop(it *item) {
	if at, planned := e.place(it); planned {
		e.agenda = slices.Delete(e.agenda, at, at+1)
	}
}

// next takes the next item that is due at an instant, or returns nil.
func (e *Engine) next(now time.Duration) *item {
	if len(e.agenda) == 0 || e.agenda[0].due > now {
		return nil
	}
	it := e.agenda[0]
	e.agenda = slices.Delete(e.agenda, 0, 1)
	return it
}
