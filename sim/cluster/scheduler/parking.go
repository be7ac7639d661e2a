package scheduler

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"k8s.io/apimachinery/pkg/util/sets"
)

// Times of kube-scheduler's queue (kubernetes.md#scheduling-queue).
var podBackoff = standin.Backoff{First: time.Second, Cap: 10 * time.Second} // podInitialBackoff, podMaxBackoff

const (
	// backoffTick is how often pods whose back-off is over are made active.
	backoffTick = time.Second
	// maxParked is how long an unschedulable pod waits for a helpful event, and
	// flushTick how often that is checked.
	maxParked = 5 * time.Minute
	flushTick = 30 * time.Second
)

// parking holds the pods that could not be placed.
type parking struct {
	parked map[string]*parked
	flush  func() // cancels the timer of the next flush; nil if there is none
}

// A parked pod was tried and found unschedulable.
type parked struct {
	plugins  sets.Set[string] // that refused it
	attempts int
	last     time.Duration // of the last attempt
	leaving  bool          // a helpful event happened; back-off, then active
	cancel   func()        // of the back-off's timer
}

// park keeps a pod after a failed attempt.
func (s *Scheduler) park(p *standin.Pod, plugins sets.Set[string]) {
	e := s.parked[p.Key()]
	if e == nil {
		e = &parked{}
		s.parked[p.Key()] = e
	}
	e.plugins, e.last, e.leaving, e.cancel = plugins, s.Gate.Elapsed(), false, nil
	e.attempts++
	s.planFlush()
}

func (s *Scheduler) unpark(key string) {
	e := s.parked[key]
	if e == nil {
		return
	}
	if e.cancel != nil {
		e.cancel()
	}
	delete(s.parked, key)
	s.planFlush()
}

// hintAll takes the pods out of the parking that a change may help.
func (s *Scheduler) hintAll(c change) {
	for _, key := range s.parkedKeys() {
		s.hint(key, c)
	}
}

func (s *Scheduler) hint(key string, c change) {
	e, p := s.parked[key], s.pods.Get(key)
	if e == nil || e.leaving || p == nil {
		return
	}
	if c.helps(typed(p), e.plugins, s.plugins) {
		s.activate(key, e)
	}
}

// leave makes a parked pod active as soon as its back-off is over.
func (s *Scheduler) activate(key string, e *parked) {
	e.leaving = true
	s.planFlush()
	now := s.Gate.Elapsed()
	over := e.last + podBackoff.Delay(e.attempts)
	if over <= now {
		s.active.Add(key)
		return
	}
	delay := tickAt(over, backoffTick) - now
	e.cancel = s.Timer(engine.ParseKey(standin.KindPod, key), "back-off "+podBackoff.Delay(e.attempts).String(), delay, func() {
		e.cancel = nil
		s.active.Add(key)
	})
}

// planFlush sets the one timer of the next flush that will find something; while
// nothing is parked there is none.
func (s *Scheduler) planFlush() {
	if s.flush != nil {
		s.flush()
		s.flush = nil
	}
	var next time.Duration
	for _, e := range s.parked {
		if at := e.flushAt(); !e.leaving && (next == 0 || at < next) {
			next = at
		}
	}
	if next == 0 {
		return
	}
	s.flush = s.Timer(engine.Ref{Kind: standin.KindPod}, "unschedulable for 5m0s", next-s.Gate.Elapsed(), s.flushParked)
}

func (s *Scheduler) flushParked() {
	s.flush = nil
	for _, key := range s.parkedKeys() {
		if e := s.parked[key]; !e.leaving && e.flushAt() <= s.Gate.Elapsed() {
			s.activate(key, e)
		}
	}
	s.planFlush()
}

// flushAt is the first check at which the pod has been parked for too long.
func (e *parked) flushAt() time.Duration { return tickAt(e.last+maxParked+1, flushTick) }

func (s *Scheduler) parkedKeys() []string { return slices.Sorted(maps.Keys(s.parked)) }

// tickAt is the first multiple of period that is not before t.
func tickAt(t, period time.Duration) time.Duration {
	return (t + period - 1) / period * period
}
