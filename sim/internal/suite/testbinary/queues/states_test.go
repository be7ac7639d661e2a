package queues

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A playedQueue is one queue with the key "a". The test sets its clock, and says which goroutines have ended.
type playedQueue struct {
	*StateRecorder
	runtime *hooktest.FakeRuntime
	record  *queueRecord
	now     time.Duration
	ended   []uint64
}

func newPlayedQueue(byPriority bool) *playedQueue {
	q := &playedQueue{runtime: hooktest.NewFakeRuntime(), record: newQueueRecord("orders", byPriority), now: time.Second}
	q.StateRecorder = NewStateRecorder(func() time.Duration { return q.now })
	return q
}

func (q *playedQueue) do(ops ...string) {
	for _, op := range ops {
		q.after(op, 0)
	}
}

func (q *playedQueue) after(op string, delay time.Duration) { q.observe(q.record, op, "a", "a", delay) }

func (q *playedQueue) state() wire.QueueState {
	return q.states(func(id uint64) bool { return !slices.Contains(q.ended, id) })[0]
}

func (q *playedQueue) expectPending(t *testing.T, when string, want ...wire.PendingKey) {
	t.Helper()
	got := q.state().Pending
	for i := range got {
		got[i].Reconciled = nil
	}
	hooktest.ExpectEqual(t, when, got, want)
}

const add, get, done = protocol.QueueAdd, protocol.QueueGet, protocol.QueueDone

func TestAKeyIsPendingUntilItsRetryIsDone(t *testing.T) {
	q := newPlayedQueue(false)
	q.do(add)
	q.expectPending(t, "after the event", wire.PendingKey{Key: "a", State: wire.KeyQueued})
	q.do(get)
	q.after(protocol.QueueRateLimited, 3*time.Second)
	q.expectPending(t, "in the reconcile", wire.PendingKey{Key: "a", State: wire.KeyRunning})
	q.do(done)
	q.after(protocol.QueueAddAfter, time.Minute)
	q.expectPending(t, "after the error", wire.PendingKey{Key: "a", State: wire.KeyWaiting, Due: 4 * time.Second, IsRetry: true})
	q.now = 4*time.Second - time.Nanosecond
	q.do(get, done)
	q.expectPending(t, "after a retry whose timer was a tick early")
}

func TestOnlyAPriorityQueueDropsADelayAtAGet(t *testing.T) {
	for byPriority, want := range map[bool][]wire.PendingKey{true: nil, false: {{Key: "a", State: wire.KeyQueued}}} {
		q := newPlayedQueue(byPriority)
		q.after(protocol.QueueAddAfter, time.Minute)
		q.do(add, get, done)
		q.now += time.Hour
		q.expectPending(t, "after the delay", want...)
	}
}

func TestAPendingKeyHasItsLastReconciles(t *testing.T) {
	q := newPlayedQueue(false)
	for range 5 {
		q.do(get, add, done)
		q.now += time.Second
	}
	hooktest.ExpectEqual(t, "the starts", q.state().Pending[0].Reconciled, []time.Duration{3 * time.Second, 4 * time.Second, 5 * time.Second})
}

func TestAWorkerThatReturnsHasStoppedAndOneThatExitsHasEnded(t *testing.T) {
	q := newPlayedQueue(false)
	q.do(add, get, done)
	q.ended = []uint64{q.runtime.Caller}
	hooktest.ExpectEqual(t, "after a return", q.state(), wire.QueueState{Name: "orders", LastUsed: q.now, IsStopped: true})

	q = newPlayedQueue(false)
	patched.CallerID = func() uint64 { return 0 } // no snapshot
	failure := &wire.FailedAssertion{Message: "unexpected call", Place: wire.StackLine{File: "mock.go", Line: 7}}
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		q.do(add, get)
		defer q.do(done)
		q.Fail(failure)
		runtime.Goexit()
	}()
	<-exited
	q.ended = []uint64{q.runtime.Caller}
	ended := wire.EndedWorker{Key: "a", Message: failure.Message, Place: failure.Place}
	hooktest.ExpectEqual(t, "after Fatal", q.state(), wire.QueueState{Name: "orders", LastUsed: q.now, EndedWorkers: []wire.EndedWorker{ended}})
	hooktest.ExpectEqual(t, "the reconcile of the failure", failure.Reconcile, &wire.FailedReconcile{Queue: "orders", Key: "a"})
}

func TestAResyncEnqueuesEachKeyOfItsScopeOnce(t *testing.T) {
	q := newPlayedQueue(false)
	r := &Resyncer{queues: q.StateRecorder, isKnown: map[[2]any]bool{}}
	var enqueued []string
	reconcile := func(name string, ofControllerRuntime bool, delay time.Duration) {
		enqueue := func() { enqueued = append(enqueued, name) }
		q.record = newQueueRecord(name, false)
		q.do(add, get)
		q.HandedOut(enqueue)
		if ofControllerRuntime {
			r.remember(name, "a", enqueue)
		}
		if delay > 0 {
			q.after(protocol.QueueAddAfter, delay)
		}
		q.do(done)
	}
	reconcile("managed", true, 0)
	reconcile("polling", true, time.Hour)
	reconcile("plain", false, 0)
	for scope, want := range map[wire.ResyncScope][]string{
		wire.ResyncControllerRuntime: {"managed", "polling"},
		wire.ResyncAllQueues:         {"managed", "polling", "plain"},
		wire.ResyncWaitingKeys:       {"polling"},
	} {
		enqueued = nil
		for _, enqueue := range r.keys(scope) {
			enqueue()
		}
		hooktest.ExpectEqual(t, "the enqueued keys", enqueued, want)
	}
}
