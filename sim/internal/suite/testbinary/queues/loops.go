// Package queues observes the work queues of controllers. It finds endless loops, says what is pending at a failure, and
// enqueues keys again for a control run.
package queues

import (
	"fmt"
	"net/http"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

type queueHook = func(name string) func(op string, item any, delay time.Duration)

// OnWorkQueue is called for each new queue of client-go, and returns the observer of that queue.
//
//go:linkname OnWorkQueue k8s.io/client-go/util/workqueue.vmreplayOnQueue
var OnWorkQueue queueHook

// OnPriorityQueue is the same for controller-runtime's priority queues.
//
//go:linkname OnPriorityQueue sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.vmreplayOnQueue
var OnPriorityQueue queueHook

const (
	// loopLength is how many reconciles in a row make a loop. Each must write, and follow an event that no test has caused.
	loopLength = 200
	// loopGap is the longest time from the end of such a reconcile to the event that starts the next.
	loopGap = 50 * time.Millisecond
	// instantReconciles is how often a key may be reconciled at one instant. A real reconcile takes time, so a key that
	// enqueues itself without a request does not keep a real test from going on.
	instantReconciles = 20
)

// A LoopWatch finds the keys that a controller reconciles without end. Virtual time cannot skip such work. In a run that may
// take shortcuts, the worker therefore pauses between the passes of a loop while nothing else happens.
type LoopWatch struct {
	shortcuts *journal.ShortcutPolicy
	// report is called once for each loop, on the goroutine that writes.
	report  func(wire.HotKey)
	working map[uint64]*streak // by the goroutine that reconciles the key
	// testWrote is the time of the last write of a test.
	testWrote time.Time
	pausing   []*queue
	// cycling holds the keys whose cycles have been reported.
	cycling    []*streak
	assertions []eventually
	// changed, if set, is told of each write that changes an object other than a Lease.
	changed func()
	// states and note are nil in a plain run, which records nothing.
	states *StateRecorder
	note   func(queue, op, key, text string)
	// OnNewQueue, if set, gets the name of each queue, on the goroutine that creates the queue.
	OnNewQueue func(name string)
}

// A queue is what is known about one work queue.
type queue struct {
	name    string
	streaks map[any]*streak
	// waiting holds the enqueued keys that do not loop.
	waiting map[any]bool
	// resume is closed to end the pauses of the workers. It is nil if none has paused since.
	resume chan struct{}
}

// A streak is the recent history of one key.
type streak struct {
	queue string
	key   any
	// length counts the reconciles in a row, and instant those that took no time.
	length, instant int
	// repeats counts those in a row whose first write went to path, and that created and deleted nothing. Any others may
	// be steps of a long job.
	repeats      int
	path         string
	began, ended time.Time
	isActive     bool
	isWoken      bool // an event has followed the last reconcile closely
	counts       bool // a write of this reconcile lengthens the streak
	cycle        cycle
}

// InstallLoops observes all work queues. report is called once for each loop, on the goroutine that writes.
func InstallLoops(allowed *journal.ShortcutPolicy, report func(wire.HotKey)) *LoopWatch {
	l := &LoopWatch{shortcuts: allowed, report: report, working: map[uint64]*streak{}}
	onPoll = l.observePoll
	if testsAQueue() {
		return l
	}
	OnWorkQueue = l.queueHook("")
	OnPriorityQueue = l.queueHook(protocol.GetByPriority)
	return l
}

// Record passes each operation of a queue to states and to note, for the run of a search.
func (l *LoopWatch) Record(states *StateRecorder, note func(queue, op, key, text string)) {
	l.states, l.note = states, note
}

// PollRarely implements wire.RarePolls.
func (l *LoopWatch) PollRarely() { l.changed = installPolling(l.shortcuts) }

// ReconciledKey returns the queue and the key that the caller reconciles, if it does.
func (l *LoopWatch) ReconciledKey() (queue string, key any, isWorker bool) {
	s := l.working[patched.Goroutine()]
	if s == nil {
		return "", nil, false
	}
	return s.queue, s.key, true
}

// queueHook returns the hook of one type of queue. textOfGet tells the history of a key whether a get cancels a delayed add.
func (l *LoopWatch) queueHook(textOfGet string) queueHook {
	return func(name string) func(string, any, time.Duration) {
		if l.OnNewQueue != nil {
			patched.AsSimulator(func() { l.OnNewQueue(name) })
		}
		q := &queue{name: name, streaks: map[any]*streak{}, waiting: map[any]bool{}}
		record := newQueueRecord(name, textOfGet == protocol.GetByPriority)
		return func(op string, key any, delay time.Duration) {
			patched.EnterSimulator()
			defer patched.LeaveSimulator()
			if patched.Goroutine() == 0 {
				return
			}
			l.observe(q, op, key)
			if l.states == nil {
				return
			}
			text := delayText(delay)
			if op == protocol.QueueGet {
				text = textOfGet
			}
			printedKey := KeyText(key)
			l.states.observe(record, op, key, printedKey, delay)
			l.note(name, op, printedKey, text)
		}
	}
}

func (l *LoopWatch) observe(q *queue, op string, key any) {
	s := q.streaks[key]
	if s == nil {
		if len(q.streaks) > stacks.MaxCached {
			clear(q.streaks)
		}
		s = &streak{queue: q.name, key: key}
		q.streaks[key] = s
	}
	switch op {
	case protocol.QueueAdd:
		s.isWoken = s.isWoken || s.isActive || time.Since(s.ended) < loopGap
		if !l.deservesPause(s) {
			q.waiting[key] = true
			q.endPauses()
		}
	case protocol.QueueGet:
		delete(q.waiting, key)
		l.working[patched.Goroutine()] = s
		s.begin(l.testWrote)
		if s.counts && len(q.waiting) == 0 && l.deservesPause(s) {
			l.pause(q)
		}
	case protocol.QueueDone:
		delete(l.working, patched.Goroutine())
		s.isActive, s.ended = false, time.Now()
		s.cycle.endPass()
	}
}

func (s *streak) begin(testWrote time.Time) {
	if !s.isWoken && time.Since(s.ended) > loopGap {
		s.length, s.repeats = 0, 0
	}
	s.counts = s.isWoken && testWrote.Before(s.began)
	if !s.counts {
		s.cycle.seen = nil
	}
	s.isActive, s.isWoken = true, false
	s.instant++
	if time.Since(s.began) > patched.TimerResolution/10 {
		s.instant = 0
	}
	if s.instant > instantReconciles {
		time.Sleep(patched.TimerResolution)
	}
	s.began = time.Now()
}

// ObserveWrite is called on the goroutine whose request has changed an object.
func (l *LoopWatch) ObserveWrite(r *http.Request, actor string) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if l.changed != nil && !strings.HasPrefix(r.URL.Path, "/apis/coordination.k8s.io/") {
		l.changed()
	}
	if actor == wire.ActorTest {
		l.endPauses()
		l.forgetCycles(r.URL.Path)
		l.testWrote = time.Now()
	}
	s := l.working[patched.Goroutine()]
	if s == nil {
		return
	}
	beginsElsewhere := s.counts && r.URL.Path != s.path
	if r.Method == http.MethodPost || r.Method == http.MethodDelete || beginsElsewhere {
		s.repeats = 0
		s.cycle = cycle{}
	}
	if s.repeats >= cycleStart || s.cycle.isFound() {
		s.cycle.addWrite(r)
	}
	if !s.counts {
		return
	}
	s.counts, s.path = false, r.URL.Path
	s.repeats++
	s.length++
	isNewCycle := s.cycle.isFound() && !s.cycle.isReported
	if isNewCycle {
		s.cycle.isReported = true
		l.cycling = append(l.cycling, s)
	}
	if isNewCycle || s.length == loopLength {
		l.report(wire.HotKey{Queue: s.queue, Key: KeyText(s.key), Place: stacks.OwnPlace(stacks.Callers())})
	}
}

// KeyText returns the key of a work queue as reports show it.
func KeyText(key any) string { return strings.TrimPrefix(fmt.Sprint(key), "/") }

func delayText(delay time.Duration) string {
	if delay == 0 {
		return ""
	}
	return delay.String()
}
