package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Key is the history of one work queue key up to some time, reconstructed from the trace.
type Key struct {
	Process, Queue, Name string
	Attempts             []Attempt

	trace      *engine.Trace
	until      time.Duration
	limiter    Limiter
	failures   int     // rate-limited requeues since the last Forget
	queued     instant // when the key was enqueued, if it is in the queue
	retry      delayedAdd
	lost       instant // when the key's process stopped, discarding the queue
	ofMain     bool    // the queue is one of the many that a main function may have
	wasPending bool    // the key was queued, waiting or in work when its process stopped
	worker     string  // marks the requests and log lines of the key's reconciles, as in engine.Step
}

// An Attempt is one reconcile of a key, from the queue's Get to its Done.
type Attempt struct {
	Start, End time.Duration
	Running    bool // the reconcile had not finished by the end of the history
	// Delay is the backoff before this attempt, and Cap is the largest possible backoff. Both are 0
	// if the attempt was not a rate-limited retry.
	Delay, Cap time.Duration
	// FirstStep and LastStep are the half-open range of the steps between Get and Done.
	FirstStep, LastStep int
	// FirstNote and LastNote are the indexes in Trace.Notes of the queue's Get and Done operations.
	FirstNote, LastNote int
}

// A delayedAdd is a key's entry in the delaying queue.
type delayedAdd struct {
	known   bool
	due     time.Duration
	limited bool // added by AddRateLimited, not by AddAfter
	added   time.Duration
	attempt int // the number of the attempt that added the key, or 0 if other code did
}

// last returns the latest attempt, or nil.
func (k *Key) last() *Attempt {
	if len(k.Attempts) == 0 {
		return nil
	}
	return &k.Attempts[len(k.Attempts)-1]
}

// Keys returns the history of every work queue key up to the given time, sorted by process, queue
// and name. limiters describe the backoff of the queues; the default is client-go's.
func Keys(t *engine.Trace, until time.Duration, limiters ...Limiter) []*Key {
	h := historyBuilder{trace: t, until: until, limiters: limiters, byName: map[[3]string]*Key{}}
	for i := range t.Notes {
		if t.Notes[i].At > until {
			break
		}
		h.passSteps(t.Notes[i].After)
		h.note(i)
	}
	h.passSteps(len(t.Steps))
	slices.SortFunc(h.all, func(a, b *Key) int {
		return cmp.Or(cmp.Compare(a.Process, b.Process), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.Name, b.Name))
	})
	for _, k := range h.all {
		if a := k.last(); a != nil && a.Running {
			a.End, a.LastStep, a.LastNote = until, h.step, len(t.Notes)-1
		}
	}
	return h.all
}

// A historyBuilder builds Keys from the queue operations and steps of a trace, in order.
type historyBuilder struct {
	trace    *engine.Trace
	until    time.Duration
	limiters []Limiter
	byName   map[[3]string]*Key // indexed by process, queue and key name
	all      []*Key
	step     int // the number of steps processed
}

// passSteps processes the steps before the given index. It looks for processes that stop, since
// that discards their queues.
func (h *historyBuilder) passSteps(before int) {
	for ; h.step < min(before, len(h.trace.Steps)) && h.trace.Steps[h.step].At <= h.until; h.step++ {
		s := &h.trace.Steps[h.step]
		if s.Point.Verb == engine.VerbStart {
			h.stopped(s.Point.Process, s.At)
		} else if process := stoppedBy(s); process != "" {
			h.stopped(process, s.At)
		}
	}
}

// stopped discards the queue state of a process but keeps its past attempts.
func (h *historyBuilder) stopped(process string, at time.Duration) {
	for _, k := range h.all {
		if k.Process != process || k.lost.known {
			continue
		}
		k.wasPending = k.State() != KeyDropped
		if a := k.last(); a != nil && a.Running {
			a.Running, a.End, a.LastNote, a.LastStep = false, at, a.FirstNote, a.FirstStep
		}
		k.lost, k.queued, k.retry, k.failures = instant{true, at}, instant{}, delayedAdd{}, 0
	}
}

func (h *historyBuilder) note(i int) {
	n := &h.trace.Notes[i]
	switch n.Source {
	case protocol.SourceLog:
		return
	case engine.SourceProcess:
		// Every process is stopped at the end of the run; that does not count as losing keys.
		if n.At < h.trace.End {
			h.stopped(n.Process, n.At)
		}
		return
	}
	k := h.key(n)
	k.lost = instant{}
	switch n.Op {
	case protocol.QueueAdd:
		if !k.queued.known {
			k.queued = instant{true, n.At}
		}
	case protocol.QueueAddAfter:
		delay, _ := time.ParseDuration(n.Text)
		k.wait(n, delay, false)
	case protocol.QueueRateLimited:
		delay, err := time.ParseDuration(n.Text)
		if err != nil { // only the queue of a main function reports its delay
			delay = k.limiter.Delay(k.failures)
		}
		k.wait(n, delay, true)
		k.failures++
	case protocol.QueueForget:
		k.failures = 0
	case protocol.QueueGet:
		k.get(i, n)
	case protocol.QueueDone:
		if a := k.last(); a != nil && a.Running {
			a.Running, a.End, a.LastNote, a.LastStep = false, n.At, i, n.After
		}
	}
}

func (h *historyBuilder) key(n *engine.Note) *Key {
	name := [3]string{n.Process, n.Source, n.Key}
	k := h.byName[name]
	if k == nil {
		k = &Key{Process: n.Process, Queue: n.Source, Name: n.Key, trace: h.trace, until: h.until}
		k.limiter = defaultLimiter
		if i := slices.IndexFunc(h.limiters, func(l Limiter) bool { return l.covers(k) }); i >= 0 {
			k.limiter = h.limiters[i]
		}
		h.byName[name] = k
		h.all = append(h.all, k)
	}
	return k
}

// wait schedules a delayed add. Like client-go's delaying queue, it keeps the earlier due time.
func (k *Key) wait(n *engine.Note, delay time.Duration, limited bool) {
	if k.retry.known && k.retry.due <= n.At+delay {
		return
	}
	k.retry = delayedAdd{known: true, due: n.At + delay, limited: limited, added: n.At}
	if k.State() == KeyInWork && k.sent(n.Process, n.Worker) {
		k.retry.attempt = len(k.Attempts)
	}
}

func (k *Key) get(i int, n *engine.Note) {
	a := Attempt{Start: n.At, Running: true, FirstNote: i, FirstStep: n.After}
	k.ofMain, k.worker = n.Text != "", n.Worker
	if k.failures > 0 {
		a.Delay, a.Cap = k.limiter.Delay(k.failures-1), k.limiter.Cap
	}
	k.Attempts = append(k.Attempts, a)
	// If the key was not added directly, it came from the delaying queue.
	if k.retry.due <= n.At || !k.queued.known || n.Text == protocol.GetByPriority {
		k.retry = delayedAdd{}
	}
	k.queued = instant{}
}
