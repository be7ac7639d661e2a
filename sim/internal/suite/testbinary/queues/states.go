package queues

import (
	"runtime"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/deadlocks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A StateRecorder follows the keys and the workers of all work queues, in the run of a search. It must not change the run, so it
// never ranges over a map, starts a goroutine or reads the program's clock.
type StateRecorder struct {
	// elapsed returns the time since the start of the run.
	elapsed func() time.Duration
	all     []*queueRecord
	// working has an entry for each goroutine that holds a key.
	working map[uint64]*workerRecord
}

// A queueRecord is the state of one queue.
type queueRecord struct {
	name string
	// getCancelsDelay is true for a priority queue, which has one entry for each key.
	getCancelsDelay     bool
	ofControllerRuntime bool
	lastUsed            time.Duration
	// keys is in the order of the first operations.
	keys    []*keyRecord
	byKey   map[any]*keyRecord
	workers []*workerRecord
}

// A keyRecord is the state of one key. A key can be running, queued and waiting at once.
type keyRecord struct {
	key      any
	text     string
	isQueued bool
	// due is 0 unless the key is waiting.
	due     time.Duration
	isRetry bool
	// worker is nil unless the key is running. began is the start of its last reconcile.
	worker     *workerRecord
	began      time.Duration
	reconciled []time.Duration
	// enqueue is nil until the queue has handed the key out.
	enqueue func()
}

// A workerRecord is a goroutine that has taken a key.
type workerRecord struct {
	goroutine uint64
	queue     *queueRecord
	// key is the last one that the worker has taken, and failure the last assertion that has failed since, or nil.
	key     *keyRecord
	failure *wire.FailedAssertion
	// hasFinished reports that the reconcile of that key has returned.
	hasFinished bool
}

// maxWorkers bounds queueRecord.workers, because a controller may start a goroutine for each key.
const maxWorkers = 256

// NewStateRecorder takes a function that returns the time since the start of the run.
func NewStateRecorder(elapsed func() time.Duration) *StateRecorder {
	return &StateRecorder{elapsed: elapsed, working: map[uint64]*workerRecord{}}
}

func newQueueRecord(name string, getCancelsDelay bool) *queueRecord {
	return &queueRecord{name: name, getCancelsDelay: getCancelsDelay, byKey: map[any]*keyRecord{}}
}

// observe takes an operation of a queue, on the goroutine that makes it. text is the KeyText of the key.
func (s *StateRecorder) observe(q *queueRecord, op string, key any, text string, delay time.Duration) {
	if op == protocol.QueueForget {
		return
	}
	if q.keys == nil {
		s.all = append(s.all, q)
	}
	now := s.elapsed()
	q.lastUsed = now
	k := q.recordOf(key, text)
	k.advance(now)
	switch op {
	case protocol.QueueGet:
		s.begin(q, k, now)
	case protocol.QueueDone:
		s.end(k)
	default:
		k.add(now, delay, op == protocol.QueueRateLimited)
	}
}

func (q *queueRecord) recordOf(key any, text string) *keyRecord {
	if k := q.byKey[key]; k != nil {
		return k
	}
	if len(q.keys) > 0 && len(q.keys)%stacks.MaxCached == 0 {
		q.forgetIdleKeys()
	}
	k := &keyRecord{key: key, text: text}
	q.byKey[key] = k
	q.keys = append(q.keys, k)
	return k
}

// forgetIdleKeys bounds the memory of a queue whose keys are all distinct, as pointers are.
func (q *queueRecord) forgetIdleKeys() {
	for _, k := range q.keys {
		if k.isIdle() {
			delete(q.byKey, k.key)
		}
	}
	q.keys = slices.DeleteFunc(q.keys, (*keyRecord).isIdle)
}

func (k *keyRecord) isIdle() bool { return k.worker == nil && !k.isQueued && k.due == 0 }

// advance queues a key whose delay is over, which no queue reports.
func (k *keyRecord) advance(now time.Duration) {
	if k.due != 0 && k.due <= now {
		k.isQueued = true
		k.due = 0
	}
}

// add keeps the earlier of two delays, as both types of queue do.
func (k *keyRecord) add(now, delay time.Duration, isRetry bool) {
	switch {
	case delay <= 0:
		k.isQueued = true
	case k.due == 0 || now+delay < k.due:
		k.due = now + delay
		k.isRetry = isRetry
	}
}

func (s *StateRecorder) begin(q *queueRecord, k *keyRecord, now time.Duration) {
	// The clock ticks with each reading, so the queue's own timer may fire a little before k.due.
	isWokenByDelay := !k.isQueued && k.due <= now+patched.TimerResolution
	if q.getCancelsDelay || isWokenByDelay {
		k.due = 0
	}
	k.isQueued = false
	k.began = now
	k.worker = q.workerOf(patched.Goroutine())
	*k.worker = workerRecord{goroutine: patched.Goroutine(), queue: q, key: k}
	s.working[patched.Goroutine()] = k.worker
}

func (q *queueRecord) workerOf(id uint64) *workerRecord {
	if i := slices.IndexFunc(q.workers, func(w *workerRecord) bool { return w.goroutine == id }); i >= 0 {
		return q.workers[i]
	}
	if len(q.workers) == maxWorkers {
		q.workers = q.workers[1:]
	}
	w := &workerRecord{}
	q.workers = append(q.workers, w)
	return w
}

func (s *StateRecorder) end(k *keyRecord) {
	w := k.worker
	if w == nil {
		return
	}
	k.worker = nil
	if s.working[w.goroutine] == w {
		delete(s.working, w.goroutine)
	}
	w.hasFinished = !isUnwinding()
	if len(k.reconciled) == wire.RecentReconciles {
		k.reconciled = slices.Delete(k.reconciled, 0, 1)
	}
	k.reconciled = append(k.reconciled, k.began)
}

// isUnwinding reports whether runtime.Goexit or a panic has made the deferred call of a queue's Done that has led to the caller.
func isUnwinding() bool {
	const maxDistance = 12 // the hook, the wrappers of the queue and the deferred function
	var pcs [maxDistance]uintptr
	for _, pc := range pcs[:runtime.Callers(2, pcs[:])] {
		if slices.ContainsFunc(stacks.CachedFramesOf(pc), unwinds) {
			return true
		}
	}
	return false
}

func unwinds(f runtime.Frame) bool {
	return f.Function == "runtime.Goexit" || f.Function == "runtime.gopanic"
}

// HandedOut follows the get of a key on the same goroutine, with a function that enqueues the key again.
func (s *StateRecorder) HandedOut(enqueue func()) {
	if w := s.working[patched.Goroutine()]; w != nil {
		w.key.enqueue = enqueue
	}
}

// reconciles says that the caller is a worker of controller-runtime.
func (s *StateRecorder) reconciles() {
	if w := s.working[patched.Goroutine()]; w != nil {
		w.queue.ofControllerRuntime = true
	}
}

// Fail completes a failure, on the goroutine that fails.
func (s *StateRecorder) Fail(f *wire.FailedAssertion) {
	if w := s.working[patched.Goroutine()]; w != nil && !slices.ContainsFunc(stacks.Callers(), stacks.RunsTest) { // a test may take a key itself
		w.failure = f
		f.Reconcile = &wire.FailedReconcile{Queue: w.queue.name, Key: w.key.text}
	}
	if len(s.all) > 0 && !f.IsCrash && patched.IsOfSuite() {
		f.Queues = s.states(deadlocks.LivingGoroutines())
	}
}

func (s *StateRecorder) states(isAlive func(goroutine uint64) bool) (all []wire.QueueState) {
	for _, q := range s.all {
		all = append(all, q.state(s.elapsed(), isAlive))
	}
	return all
}

func (q *queueRecord) state(now time.Duration, isAlive func(goroutine uint64) bool) wire.QueueState {
	state := wire.QueueState{Name: q.name, OfControllerRuntime: q.ofControllerRuntime, LastUsed: q.lastUsed}
	hasWorker, hasReturnedWorker := false, false
	for _, w := range q.workers {
		switch {
		case isAlive(w.goroutine):
			hasWorker = true
		case w.hasFinished:
			hasReturnedWorker = true
		default:
			state.EndedWorkers = append(state.EndedWorkers, w.ended())
		}
	}
	state.IsStopped = hasReturnedWorker && !hasWorker
	for _, k := range q.keys {
		k.advance(now)
		if !k.isIdle() {
			state.Pending = append(state.Pending, k.pending())
		}
	}
	return state
}

func (w *workerRecord) ended() wire.EndedWorker {
	if w.failure == nil {
		return wire.EndedWorker{Key: w.key.text}
	}
	return wire.EndedWorker{Key: w.key.text, Message: w.failure.Message, Place: w.failure.Place}
}

func (k *keyRecord) pending() wire.PendingKey {
	p := wire.PendingKey{Key: k.text, Reconciled: slices.Clone(k.reconciled)}
	switch {
	case k.worker != nil:
		p.State = wire.KeyRunning
	case k.isQueued:
		p.State = wire.KeyQueued
	default:
		p.State = wire.KeyWaiting
		p.Due = k.due
		p.IsRetry = k.isRetry
	}
	return p
}
