package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestRequestsBeyondTheBurstWaitForTokens(t *testing.T) {
	e, _ := newEngine(nil)
	e.LimitRequests("a", 10, 2)
	drive(e, map[time.Duration][]protocol.Arrival{
		0:           {request(1, "a", "/Pod/x"), request(2, "a", "/Pod/x"), request(3, "a", "/Pod/x"), request(4, "a", "/Pod/x"), request(5, "b", "/Pod/x")},
		time.Second: {request(6, "a", "/Pod/x")},
	}, time.Minute)
	want(t, "steps", steps(e), []string{
		"1ms a: get Pod x #1: 200", "1ms a: get Pod x #2: 200", "1ms b: get Pod x #1: 200",
		"101ms a: get Pod x #3: 200", "201ms a: get Pod x #4: 200", "1.001s a: get Pod x #5: 200",
	})
}

func TestJitterDependsOnlyOnTheSeedAndTheRequest(t *testing.T) {
	latency := func(seed uint64, others ...protocol.Arrival) time.Duration {
		e, _ := newEngine(func(c *engine.Config) { c.Seed, c.Latency.Jitter = seed, 1 })
		drive(e, map[time.Duration][]protocol.Arrival{0: append(others, request(9, "b", "/Pod/x"))}, time.Minute)
		all := e.Trace().Steps
		return all[slices.IndexFunc(all, func(s engine.Step) bool { return s.Point.Process == "b" })].At
	}
	first := latency(1)
	if first <= ms || first >= 2*ms || first != latency(1, request(1, "a", "/Pod/y")) || first == latency(2) {
		t.Errorf("got %v, %v beside another request and %v with another seed; want two equal times between 1 and 2 ms, and another one",
			first, latency(1, request(1, "a", "/Pod/y")), latency(2))
	}
}
