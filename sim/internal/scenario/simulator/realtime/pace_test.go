package realtime

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

type revision struct{ engine.Revision }

func (revision) Content() map[string]any { return nil }

func step(at time.Duration, process, verb, kind string) engine.Step {
	s := engine.Step{Point: engine.Point{Process: process, Verb: verb, Kind: kind}, Raised: at, At: at, Outcome: "200"}
	switch {
	case engine.IsWrite(verb):
		s.Changes = []engine.Change{{Ref: engine.Ref{Kind: kind}, After: revision{}}}
	case verb != "get":
		s.Outcome = engine.OutcomeOK
	}
	return s
}

func TestLongestTimer(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	start := []engine.Step{step(0, "op", engine.VerbStart, ""), step(ms, "op", "get", "Pod"), step(2*ms, "op", "update", "Site")}
	for name, c := range map[string]struct {
		then []engine.Step
		want time.Duration
	}{
		"a reaction to an event":      {[]engine.Step{step(90*s, "op", engine.VerbDeliver, "Site"), step(90*s+ms, "op", "update", "Site")}, 0},
		"a poll that changes nothing": {[]engine.Step{step(30*s, "op", "get", "Pod"), step(60*s, "op", "get", "Pod")}, 0},
		"a poll that ends in a write": {[]engine.Step{step(30*s, "op", "get", "Pod"), step(60*s, "op", "get", "Pod"), step(60*s+ms, "op", "update", "Site")}, 60 * s},
		"a timer above the limit":     {[]engine.Step{step(100*s, "op", "update", "Site")}, 0},
		"a timer that fires late":     {[]engine.Step{step(100*s, "op", engine.VerbDeliver, "Site"), step(130*s, "op", "update", "Site")}, 0},
		"the timer of a fake":         {[]engine.Step{step(40*s, "kubelet", "update", "Pod")}, 0},
		"a poll just after a fake's write": {
			[]engine.Step{step(9*s, "kubelet", "update", "Pod"), step(10*s, "op", "update", "Site")}, 10 * s,
		},
		"a timer among renewals of a Lease": {
			[]engine.Step{step(3*ms, "op", "update", "Lease"), step(10*s, "op", "update", "Lease"), step(20*s, "op", "update", "Site")}, 20 * s,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := LongestTimer(&engine.Trace{Steps: append(start[:3:3], c.then...)}, 2*time.Minute, 90*s)
			if got.Length.Round(s) != c.want {
				t.Errorf("want %v, found %+v", c.want, got)
			}
		})
	}
}

// follow lets a clock run until the given time of the engine, and returns the real time that it took. work is called
// every second.
func follow(c *clock, until time.Duration, work func()) time.Duration {
	began := time.Now()
	for c.now() < until {
		work()
		c.observe()
		time.Sleep(min(c.waitFor(until), time.Second))
	}
	return time.Since(began)
}

func TestTheClockJumpsOnlyWhenTheClusterHasConverged(t *testing.T) {
	for name, c := range map[string]struct {
		pace       Pace
		verb, kind string
		want       time.Duration
	}{
		"polls":                     {Pace{Quiet: 3 * time.Second}, "get", "Pod", 3 * time.Second},
		"heartbeats":                {Pace{Quiet: 3 * time.Second}, "update", "Lease", 3 * time.Second},
		"writes":                    {Pace{Quiet: 3 * time.Second}, "update", "Site", time.Hour},
		"writes, with patience":     {Pace{Quiet: 3 * time.Second, Patience: time.Minute}, "update", "Site", time.Minute},
		"the wait to become leader": {Pace{Quiet: 3 * time.Second}, "get", "Lease", time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				trace := &engine.Trace{Steps: []engine.Step{step(0, "op", engine.VerbStart, "")}}
				took := follow(newClock(c.pace, trace, nil, idle), time.Hour, func() { trace.Steps = append(trace.Steps, step(0, "op", c.verb, c.kind)) })
				if took != c.want {
					t.Errorf("want an hour of the engine to take %v, found %v", c.want, took)
				}
			})
		})
	}
}

func idle() time.Duration { return 0 }

func TestTheClockWaitsForAnOperatorThatComputes(t *testing.T) {
	for share, want := range map[time.Duration]time.Duration{2: 13 * time.Second, 50: 3 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			c := newClock(Pace{Quiet: 3 * time.Second}, &engine.Trace{}, nil, func() time.Duration { return min(time.Since(began), 10*time.Second) / share })
			if took := follow(c, time.Hour, func() {}); took != want {
				t.Errorf("with 1/%d of a core for 10s: want an hour of the engine to take %v, found %v", share, want, took)
			}
		})
	}
}

func TestAnUnhurriedClockJumpsOnlyBeforeTheTimeline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		trace := &engine.Trace{}
		c := newClock(Pace{Quiet: time.Second, Unhurried: true}, trace, nil, idle)
		before := follow(c, time.Minute, func() {})
		trace.Steps = append(trace.Steps, step(time.Minute, engine.User, "patch", "Site"))
		if !c.isBusy() {
			t.Error("want the cluster to be busy just after a step of the timeline")
		}
		if after := follow(c, 2*time.Minute, func() {}); before != time.Second || after != time.Minute || c.isBusy() {
			t.Errorf("want 1s before the step, 1m after it and then no work, found %v, %v and busy: %v", before, after, c.isBusy())
		}
	})
}

func TestTheClockStandsStillWhileAProcessStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newClock(Pace{Quiet: time.Second}, &engine.Trace{}, nil, idle)
		c.standStill(func() { time.Sleep(20 * time.Second) })
		if wait := c.waitFor(time.Minute); c.now() != 0 || wait != time.Second {
			t.Errorf("want the time 0 and a wait of 1s, found %v and %v", c.now(), wait)
		}
	})
}
