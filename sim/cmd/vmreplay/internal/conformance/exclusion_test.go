package conformance

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/garbage"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Reasons why a run is not made on a real server.
const (
	excludedForced  = "force an order (hold, lag, schedule)"
	excludedTiming  = "are sensitive to timing"
	excludedGC      = "use the fake garbage collector"
	excludedTooLong = "exceed the time limit"
)

// exclusionReason returns why a scenario cannot run on a real server, or "" if it can. Withholding
// or delaying an informer's events, or injecting a fault, forces an order of events that a real
// server does not guarantee.
func exclusionReason(scenario *run.LoadedScenario) string {
	if len(scenario.Informers) > 0 || len(scenario.Schedule) > 0 {
		return excludedForced
	}
	if slices.Contains(scenario.Given.Fakes, garbage.Fake.Name) {
		return excludedGC
	}
	return ""
}

// A timing is a set of delays that can occur in real time: of requests, of watch events, and of
// timeline events, which wait for watch events and for a CPU.
type timing struct{ request, deliver, late time.Duration }

// timings are the sets of delays to try. They differ in which delay is the largest.
var timings = []timing{
	{request: 2 * time.Millisecond, deliver: 15 * time.Millisecond},
	{request: 5 * time.Millisecond, deliver: 3 * time.Millisecond},
	{request: 10 * time.Millisecond, deliver: 2 * time.Millisecond},
	{request: 2 * time.Millisecond, deliver: 6 * time.Millisecond},
	{request: 8 * time.Millisecond, deliver: 16 * time.Millisecond},
	{request: 12 * time.Millisecond, deliver: 12 * time.Millisecond},
	{request: 15 * time.Millisecond, deliver: 30 * time.Millisecond},
	{late: 10 * time.Millisecond},
	{late: 30 * time.Millisecond},
	{request: 10 * time.Millisecond, deliver: 10 * time.Millisecond, late: 30 * time.Millisecond},
}

// isTimingSensitive reports whether the simulated outcome changes under another timing. If so, a
// race decides the run, and its outcome on a real server is random.
func (p *scenarioRun) isTimingSensitive(t *testing.T) bool {
	t.Helper()
	want := outcomeOf(p.simulated)
	return slices.ContainsFunc(timings, func(at timing) bool {
		r := sim.Run(t, p.scenario, p.variant, sim.Options{Seed: 1, Schedule: p.timelineDelays(at.late),
			Latency: engine.Latency{Request: at.request, Deliver: at.deliver}})
		return len(outcomeDifferences(outcomeOf(r), want)) > 0
	})
}

// timelineDelays returns faults that delay every timeline event of the simulated run.
func (p *scenarioRun) timelineDelays(by time.Duration) []engine.Fault {
	var all []engine.Fault
	for i := range p.simulated.Trace.Steps {
		if point := p.simulated.Trace.Steps[i].Point; by > 0 && point.Process == engine.User {
			all = append(all, engine.Fault{Point: point.String(), Delay: by})
		}
	}
	return all
}

// tail is how long a real run continues after the last write of the simulated run. All watches have
// delivered that write by then.
const tail = 5 * time.Second

// lengthOf returns how long a scenario must run in real time, given its simulated run. Only reads
// follow the last write, so the run ends early unless a check counts requests.
func lengthOf(r *sim.Result) time.Duration {
	for i := range r.Scenario.Expect {
		if countsRequests(&r.Scenario.Expect[i]) {
			return r.Scenario.Until
		}
	}
	last := time.Duration(0)
	for i := range r.Trace.Steps {
		s := &r.Trace.Steps[i]
		if len(s.Changes) > 0 || s.Point.Process == engine.User || slices.Contains(writes, s.Point.Verb) {
			last = s.At
		}
	}
	return min(r.Scenario.Until, last+tail)
}

// writes are the verbs of mutating requests.
var writes = []string{"create", "update", "patch", "delete", "deletecollection"}

// countsRequests reports whether a check observes requests and work queues.
func countsRequests(c *check.Check) bool {
	switch c.Demand.(type) {
	case *check.Backoff, *check.Rate:
		return true
	}
	return false
}
