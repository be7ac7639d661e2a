package realtime

import (
	"cmp"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// leaseRetry is the longest time between two attempts to become the leader, with client-go's defaults and jitter.
const leaseRetry = 5 * time.Second

// A clock is the engine's time in a real run.
type clock struct {
	Pace
	trace   *engine.Trace
	stepped func(*engine.Step)
	seen    int // steps of the trace
	progress

	zero time.Time // when the engine's time was 0, had it never jumped or stood still
	// progressed and acted are the real times of the last progress and of the last step of the timeline.
	progressed, acted time.Time
	begun             bool // the timeline has had a step

	// cpuTime returns the processor time of all operators. It was used at the real time sampled.
	cpuTime func() time.Duration
	used    time.Duration
	sampled time.Time
}

func newClock(p Pace, t *engine.Trace, stepped func(*engine.Step), cpuTime func() time.Duration) *clock {
	now := time.Now()
	return &clock{Pace: p, trace: t, stepped: stepped, zero: now, progressed: now, acted: now, cpuTime: cpuTime, sampled: now}
}

func (c *clock) now() time.Duration { return time.Since(c.zero) }

// An operator is computing if it uses more than a part of a core between two samples. It makes no request while it
// generates RSA keys, for example, but has not converged.
const (
	sampleInterval = 500 * time.Millisecond
	computingShare = 0.2
)

// observe reads the new steps of the trace, and the load of the operators.
func (c *clock) observe() {
	if interval := time.Since(c.sampled); interval >= sampleInterval {
		used := c.cpuTime()
		if now := time.Now(); float64(used-c.used) > computingShare*float64(interval) && now.After(c.progressed) {
			c.progressed = now
		}
		c.used, c.sampled = used, time.Now()
	}
	for ; c.seen < len(c.trace.Steps); c.seen++ {
		s := &c.trace.Steps[c.seen]
		if c.madeIn(s) {
			c.progressed = time.Now()
			if s.Point.Kind == "Lease" && len(c.leading) == 0 {
				c.progressed = c.progressed.Add(leaseRetry)
			}
		}
		if s.Point.Process == engine.User || s.Point.Verb == engine.VerbStart {
			c.acted = time.Now()
		}
		if s.Point.Process == engine.User {
			if c.begun = true; c.stepped != nil {
				c.stepped(s)
			}
		}
	}
}

// standStill does not count the time that f takes. In a simulated run, a process starts in no time.
func (c *clock) standStill(f func()) {
	began := time.Now()
	f()
	c.zero, c.progressed, c.acted = c.zero.Add(time.Since(began)), time.Now(), time.Now()
}

// maxOvertime is the real time after the last step of the timeline up to which a run goes on beyond its end.
const maxOvertime = time.Minute

// isBusy reports whether the cluster is still reacting to the last step of the timeline.
func (c *clock) isBusy() bool {
	c.observe()
	return time.Since(c.progressed) < c.Quiet && time.Since(c.acted) < cmp.Or(c.Patience, maxOvertime)
}

// waitFor returns how long to wait for the engine's next step. If the cluster has converged, it jumps there.
func (c *clock) waitFor(next time.Duration) time.Duration {
	rest := c.Quiet - time.Since(c.progressed)
	if c.Patience > 0 {
		rest = min(rest, c.Patience-time.Since(c.acted))
	}
	ahead := next - c.now()
	if c.Unhurried && c.begun {
		return ahead
	}
	if rest > 0 || ahead <= 0 {
		return min(rest, ahead)
	}
	c.zero = c.zero.Add(-ahead)
	return 0
}
