package similar

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const (
	// A replay first tries the delays of a search from shortestDelay to usualLimit.
	shortestDelay, usualLimit = time.Second, time.Minute
	// requestLimit is just below the minute after which kube-apiserver times a request out.
	requestLimit = 59 * time.Second
)

// stepDelays returns the usual delays at a decision point, the shortest first. Those of a watch event go beyond
// fault.LongestLag, because they have to outlast a sleep in the code.
func stepDelays(at engine.Point) []time.Duration {
	if fault.IsInFlight(at) {
		return slices.Sorted(slices.Values(fault.Delays(at)))
	}
	return []time.Duration{shortestDelay, usualLimit, 400 * time.Second}
}

// longerDelays returns the delays that replace a saved one at a decision point of r, the shortest first. Shrinking has left the
// shortest delay that showed the bug, and a sleep outlasts that one.
func longerDelays(saved time.Duration, at engine.Point, r *run.Result) (all []time.Duration) {
	if saved == 0 {
		return nil
	}
	last := saved
	for _, delay := range stepDelays(at) {
		isLonger := delay > saved && delay >= shortestDelay
		isNeeded := delay <= usualLimit || len(all) == 0
		if isLonger && isNeeded {
			all = append(all, delay)
			last = delay
		}
	}
	step := slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point == at })
	if longest := longestDelay(saved, &r.Trace.Steps[step], r); longest > last {
		all = append(all, longest)
	}
	return all
}

// longestDelay returns the delay of a step that outlasts every sleep which has ended in the passing run r. A correct controller
// may stop waiting after fault.CacheTimeout, so the delay exceeds that limit only if the saved delay or a write of r does.
func longestDelay(saved time.Duration, step *engine.Step, r *run.Result) time.Duration {
	beyond := func(at time.Duration) time.Duration { return (at - step.Raised).Truncate(time.Second) + time.Second }
	wholeRun := beyond(r.Trace.End)
	switch {
	case fault.IsInFlight(step.Point):
		return min(wholeRun, requestLimit)
	case saved >= fault.CacheTimeout:
		return wholeRun
	}
	return max(min(wholeRun, fault.CacheTimeout), beyond(lastWrite(r)))
}

// lastWrite returns when a controller has last changed an object.
func lastWrite(r *run.Result) time.Duration {
	for _, s := range slices.Backward(r.Trace.Steps) {
		isSender := func(c scenario.Controller) bool { return c.Name == s.Point.Process }
		if slices.ContainsFunc(r.Scenario.Controllers, isSender) && run.IsSignificant(&s) {
			return s.At
		}
	}
	return 0
}

// postpone moves the events of a scenario that have a fixed time after from, and the end of the run.
func postpone(sc *scenario.Scenario, from, by time.Duration) {
	hasMoved := false
	sc.Timeline = slices.Clone(sc.Timeline)
	for i, e := range sc.Timeline {
		if e.At != nil && *e.At > from {
			sc.Timeline[i].At = new(*e.At + by)
			hasMoved = true
		}
	}
	if hasMoved {
		sc.Until += by
	}
}
