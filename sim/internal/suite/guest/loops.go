package guest

import (
	"fmt"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

type queueHook = func(name string) func(op string, item any, delay time.Duration)

//go:linkname onWorkQueue k8s.io/client-go/util/workqueue.vmreplayOnQueue
var onWorkQueue queueHook

//go:linkname onPriorityQueue sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.vmreplayOnQueue
var onPriorityQueue queueHook

const (
	// loopLength is how many reconciles in a row make a loop. Each must write, and follow an event that no test has caused.
	loopLength = 200
	// loopGap is the longest time from the end of such a reconcile to the event that starts the next.
	loopGap = 50 * time.Millisecond
	// instantReconciles is how often a key may be reconciled at one instant. A real reconcile takes time, so a key that
	// enqueues itself without a request does not keep a real test from going on.
	instantReconciles = 20
)

// loops finds the keys that a controller reconciles without end. Virtual time cannot skip such work, so a loop makes a
// suite slow.
type loops struct {
	host       *host
	working    map[uint64]*streak // by the goroutine that reconciles the key
	testWrites int
}

// A streak is the recent history of one key.
type streak struct {
	queue string
	key   any
	// length counts the reconciles in a row, and instant those that took no time.
	length, instant int
	began, ended    time.Time
	isActive        bool
	isWoken         bool // an event has followed the last reconcile closely
	testWrites      int  // loops.testWrites at the start of the last reconcile
	counts          bool // a write of this reconcile lengthens the streak
}

func installLoops(h *host) *loops {
	l := &loops{host: h, working: map[uint64]*streak{}}
	onWorkQueue, onPriorityQueue = l.follow, l.follow
	return l
}

// follow returns the observer of a new work queue.
func (l *loops) follow(queue string) func(string, any, time.Duration) {
	streaks := map[any]*streak{}
	return func(op string, key any, _ time.Duration) {
		worker := goroutine()
		if worker == 0 {
			return
		}
		s := streaks[key]
		switch {
		case op == lockstep.QueueGet:
			if s == nil {
				if len(streaks) > maxCached {
					clear(streaks)
				}
				s = &streak{queue: queue, key: key}
				streaks[key] = s
			}
			l.working[worker] = s
			s.begin(l.testWrites)
		case s == nil:
		case op == lockstep.QueueAdd:
			s.isWoken = s.isWoken || s.isActive || time.Since(s.ended) < loopGap
		case op == lockstep.QueueDone:
			delete(l.working, worker)
			s.isActive, s.ended = false, time.Now()
		}
	}
}

func (s *streak) begin(testWrites int) {
	if !s.isWoken && time.Since(s.ended) > loopGap {
		s.length = 0
	}
	s.counts = s.isWoken && s.testWrites == testWrites
	s.isActive, s.isWoken, s.testWrites = true, false, testWrites
	if s.instant++; time.Since(s.began) > timerResolution/10 {
		s.instant = 0
	}
	if s.instant > instantReconciles {
		time.Sleep(timerResolution)
	}
	s.began = time.Now()
}

// observeWrite is called on the goroutine whose request has changed an object.
func (l *loops) observeWrite(actor string) {
	if actor == wire.ActorTest {
		l.testWrites++
	}
	s := l.working[goroutine()]
	if s == nil || !s.counts {
		return
	}
	s.counts = false
	if s.length++; s.length == loopLength {
		l.host.note(wire.Event{Loop: &wire.Loop{Queue: s.queue, Key: strings.TrimPrefix(fmt.Sprint(s.key), "/"), Place: ownPlace(callers())}})
	}
}
