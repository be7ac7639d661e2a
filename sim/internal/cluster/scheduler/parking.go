package scheduler

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"k8s.io/apimachinery/pkg/util/sets"
)

// podBackoff and the constants below are the timings of kube-scheduler's queue.
var podBackoff = fakekit.Backoff{First: time.Second, Cap: 10 * time.Second} // podInitialBackoff, podMaxBackoff

const (
	// backoffTick is the interval at which pods whose back-off has expired move to the active
	// queue.
	backoffTick = time.Second
	// maxParked is how long an unschedulable pod waits for a relevant cluster event before it is
	// retried anyway, and flushTick is the interval at which that is checked.
	maxParked = 5 * time.Minute
	flushTick = 30 * time.Second
)

// parking holds the unschedulable pods.
type parking struct {
	parked map[string]*parked
	flush  func() // cancels the timer of the next flush; nil if there is none
}

// A parked pod was tried and found unschedulable.
type parked struct {
	plugins  sets.Set[string] // the plugins that rejected the pod
	attempts int
	last     time.Duration // time of the last attempt
	leaving  bool          // an event may have made the pod schedulable; it joins the active queue after its back-off
	cancel   func()        // cancels the back-off timer
}

// park records a pod as unschedulable after a failed attempt.
func (s *Scheduler) park(p *fakekit.Pod, plugins sets.Set[string]) {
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

// hintAll requeues the unschedulable pods that a change may make schedulable, according to the
// queueing hints.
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

// activate moves an unschedulable pod to the active queue as soon as its back-off has expired.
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
	e.cancel = s.Timer(engine.ParseKey(fakekit.KindPod, key), "back-off "+podBackoff.Delay(e.attempts).String(), delay, func() {
		e.cancel = nil
		s.active.Add(key)
	})
}

// planFlush sets a single timer for the next periodic flush that will move an unschedulable pod to
// the active queue. There is no timer while no pod is unschedulable.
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
	s.flush = s.Timer(engine.Ref{Kind: fakekit.KindPod}, "unschedulable for 5m0s", next-s.Gate.Elapsed(), s.flushParked)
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

// flushAt returns the time of the first periodic flush at which the pod has been unschedulable for
// more than maxParked.
func (e *parked) flushAt() time.Duration { return tickAt(e.last+maxParked+1, flushTick) }

func (s *Scheduler) parkedKeys() []string { return slices.Sorted(maps.Keys(s.parked)) }

// tickAt rounds t up to a multiple of period.
func tickAt(t, period time.Duration) time.Duration {
	return (t + period - 1) / period * period
}
