package faults

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// stalls returns schedules in which one watch is silent for minutes from one of its events on, and the client then relists.
//
// The run without faults does not show how long a controller would wait for an event. So the stalls outlast every timer that they
// can, and shrinking then finds the length that the failure needs. Each event also gets a stall of fault.CacheTimeout, because
// a longer one may prove nothing: see stallExplains.
func (g generator) stalls(in windows) (all []fault.Schedule) {
	type start struct {
		point string
		turn  int
	}
	var starts []start
	owners, occurrence := watchedOwners(g.reference.steps), in.occurrences(g.reference.steps)
	opened := g.watchOpenings()
	for s, distance := range g.candidateSteps(0, in) {
		// A controller rightly exits if its cache does not sync within minutes.
		isInitial := opened[watchOpening{s.Point.Process, s.Point.Kind, s.Raised}]
		if cause.IsDelivery(s) && !isInitial && !owners.orphans(s) {
			starts = append(starts, start{s.Point.String(), distance + occurrence(s)})
		}
	}
	slices.SortStableFunc(starts, func(a, b start) int { return a.turn - b.turn })
	for _, s := range starts {
		for _, length := range []time.Duration{fault.LongestStall, fault.CacheTimeout} {
			all = append(all, fault.Schedule{fault.Stall(s.point, length)})
		}
	}
	return all
}

// A watchOpening is the moment at which the API server begins a watch, and queues its initial events.
type watchOpening struct {
	process, kind string
	at            time.Duration
}

func (g generator) watchOpenings() map[watchOpening]bool {
	all := map[watchOpening]bool{}
	for i := range g.reference.steps {
		if s := &g.reference.steps[i]; s.Point.Verb == "watch" {
			all[watchOpening{s.Point.Process, s.Point.Kind, s.At}] = true
		}
	}
	return all
}

// stallExplains reports whether sound controllers could fail a check in the run r, only because a stall lasts so long:
//   - A loop that waits for the event uses up the run's steps. The shorter delays tell whether that loop is too fast.
//   - A controller stops waiting for its cache after fault.CacheTimeout, and acts on what the cache has.
func stallExplains(stall engine.Fault, r *run.Result, failed *check.Result, underTest map[string]bool) bool {
	steps := r.Trace.Steps
	end := slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point.String() == stall.Point })
	if end < 0 {
		return failed.Name == check.HotLoop
	}
	timeout := steps[end].At - stall.Delay + fault.CacheTimeout
	return failed.At > timeout && slices.ContainsFunc(steps[:end], func(s engine.Step) bool {
		return s.At > timeout && underTest[s.Point.Process] && run.IsSignificant(&s)
	})
}
