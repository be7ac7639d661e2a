package triage

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A control is a small change of a failing run. A mistake in the code survives it, but a coincidence of the simulation does not.
type control struct {
	// seed is added to the seed of the run. jitter lengthens each latency by a random part, up to this fraction.
	seed   uint64
	jitter float64
}

// controls are tried until one fails as the run does. The first nearly always does. The later ones stay closer to the run,
// because a fault names a request by its number and by the name of its object, which may be generated.
var controls = []control{{seed: 1, jitter: 1}, {seed: 2, jitter: 0.5}, {jitter: 0.25}}

// seedsPerControl limits the runs of one control. A run in which a fault had no effect does not repeat the failing history, so
// the control gets another seed. For example, a fault names a request of one replica, but the other replica has won the election.
const seedsPerControl = 3

// A loop gets responses that take as long as watch events, so that either may arrive first, as on a real server. Its
// requests are then slower, and fewer of them in a second make a hot loop.
const (
	loopLatency = 2 * time.Millisecond
	loopRepeats = 75
)

// isRewind reports whether a fault restarts the operator on an earlier state. The fault selects that state by its age in
// milliseconds, so other latencies would make it another fault, although the state exists with any latencies.
func isRewind(f engine.Fault) bool {
	_, is := f.Effect.(fault.Rewind)
	return is
}

// NeedsTiming reports whether the named check of a scenario, which fails in the case c, passes in every control run. It returns
// false if a control has no verdict, as after the deadline.
func NeedsTiming(result func(loop.Case) *run.Result, c loop.Case, s *run.LoadedScenario, name string) bool {
	if name == check.NoForbidden { // no timing changes what a role allows
		return false
	}
	isLoop, keepsLatencies := IsUnrest(s, name), slices.ContainsFunc(c.Schedule, isRewind)
	for _, control := range controls {
		other := c
		other.Seed, other.Latency.Jitter = c.Seed+control.seed, control.jitter
		if keepsLatencies {
			other.Latency.Jitter = 0
		}
		if isLoop {
			other.Latency.Answer, other.Latency.Deliver, other.Limits.PerKey = loopLatency, loopLatency, loopRepeats
		}
		for range seedsPerControl {
			r := result(other)
			if r.Status != run.Judged || slices.ContainsFunc(r.Failed(), func(failed string) bool {
				// A loop may fail another check at another pace. A panic or an exit keeps any check from being evaluated.
				isSameLoop := isLoop && IsUnrest(r.Scenario, failed)
				return failed == name || isSameLoop || failed == check.NoPanic || failed == check.NoExit
			}) {
				return false
			}
			if appliedAll(r, c.Schedule) {
				break
			}
			other.Seed += uint64(len(controls))
		}
	}
	return true
}

// appliedAll reports whether each fault of the schedule had an effect in the run.
func appliedAll(r *run.Result, schedule fault.Schedule) bool {
	return !slices.ContainsFunc(schedule, func(f engine.Fault) bool { return slices.Contains(r.Unapplied, f.Point) })
}
