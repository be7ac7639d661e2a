package fakekit

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Queue passes keys to a reconcile function, like a client-go work queue with its workers. A
// waiting key is not queued twice, and a key is never reconciled concurrently. Workers start once
// all views of the process have synced, as controllers wait for their informers.
type Queue struct {
	s         *Fake
	o         QueueOptions
	reconcile func(key string) Plan

	waiting []string
	dirty   map[string]bool // keys that are queued, or must be requeued when their reconcile is done
	busy    map[string]bool
	fails   map[string]int
	later   map[string]*delayed
}

// QueueOptions configure a Queue.
type QueueOptions struct {
	Kind string // the kind that the keys refer to
	// Latency is the time from dequeuing a key to running the reconcile, which reads the caches and
	// submits its first write at that moment.
	Latency time.Duration
	// Workers is how many keys can be reconciled at once; default 1.
	Workers int
	// Backoff is the delay after failures; default ItemBackoff.
	Backoff Backoff
}

type delayed struct {
	due    time.Duration
	cancel func()
}

// NewQueue creates a work queue for the process.
func (s *Fake) NewQueue(o QueueOptions, reconcile func(key string) Plan) *Queue {
	o.Workers = max(o.Workers, 1)
	if o.Backoff == (Backoff{}) {
		o.Backoff = ItemBackoff
	}
	q := &Queue{
		s: s, o: o, reconcile: reconcile,
		dirty: map[string]bool{}, busy: map[string]bool{}, fails: map[string]int{}, later: map[string]*delayed{},
	}
	s.queues = append(s.queues, q)
	return q
}

// Add queues a key.
func (q *Queue) Add(key string) {
	if q.dirty[key] {
		return
	}
	q.dirty[key] = true
	if !q.busy[key] {
		q.waiting = append(q.waiting, key)
		q.start()
	}
}

// AddAfter queues a key after a delay. If the key is already scheduled, the earlier time wins. why
// is the timer's name in the trace.
func (q *Queue) AddAfter(key string, delay time.Duration, why string) {
	if delay <= 0 {
		q.Add(key)
		return
	}
	due := q.s.Gate.Elapsed() + delay
	if d := q.later[key]; d != nil {
		if d.due <= due {
			return
		}
		d.cancel()
	}
	d := &delayed{due: due}
	d.cancel = q.s.Timer(engine.ParseKey(q.o.Kind, key), why, delay, func() {
		delete(q.later, key)
		q.Add(key)
	})
	q.later[key] = d
}

// Forget resets the back-off of a key.
func (q *Queue) Forget(key string) { delete(q.fails, key) }

// start assigns waiting keys to idle workers, once the caches have synced.
func (q *Queue) start() {
	if q.s.unsynced > 0 {
		return
	}
	for len(q.waiting) > 0 && len(q.busy) < q.o.Workers {
		key := q.waiting[0]
		q.waiting = q.waiting[1:]
		q.busy[key] = true
		ref := engine.ParseKey(q.o.Kind, key)
		p := engine.Point{Verb: engine.VerbWork, Kind: ref.Kind, Object: key}
		q.s.After(p, q.o.Latency, func() engine.Outcome { return q.work(key) })
	}
}

// work runs one reconcile. Events that arrived since the key was dequeued are already in the
// caches, so they need no further reconcile.
func (q *Queue) work(key string) engine.Outcome {
	delete(q.dirty, key)
	plan := q.reconcile(key)
	out := engine.Outcome{Text: OK}
	if plan.Err != nil {
		out.Text = plan.Err.Error()
	}
	q.s.execute(plan, func(err error) { q.finish(key, err) })
	return out
}

func (q *Queue) finish(key string, err error) {
	delete(q.busy, key)
	if err == nil {
		q.Forget(key)
	} else {
		q.retry(key, err)
	}
	if q.dirty[key] {
		q.waiting = append(q.waiting, key)
	}
	q.start()
}

func (q *Queue) retry(key string, err error) {
	q.fails[key]++
	delay := q.o.Backoff.Delay(q.fails[key])
	q.s.Gate.Note(engine.Note{
		Process: q.s.Process, Source: q.o.Kind, Op: protocol.QueueRateLimited, Key: key, Text: err.Error(),
	})
	q.AddAfter(key, delay, "back-off "+delay.String())
}

// Backoff is a delay that doubles from First up to Cap.
type Backoff struct {
	First, Cap time.Duration
}

// ItemBackoff is the per-item limiter of client-go's default rate limiter: 5 ms, doubling up to
// 1000 s.
var ItemBackoff = Backoff{First: 5 * time.Millisecond, Cap: 1000 * time.Second}

// Delay returns the delay after the nth consecutive failure, counting from 1.
func (b Backoff) Delay(n int) time.Duration {
	d := b.First
	for ; n > 1 && d < b.Cap; n-- {
		d *= 2
	}
	return min(d, b.Cap)
}
