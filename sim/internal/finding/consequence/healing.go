package consequence

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Way is how a failure ends.
type Way string

// The ways. The empty one means that the check is not about an end state, or that a run was inconclusive.
const (
	ByItself  Way = "by-itself"
	AtRestart Way = "at-restart"
	Never     Way = "never"
)

// Healing says how long a failure lasts.
type Healing struct {
	Way Way `json:"way"`
	// After is the time from the last timeline event until the state heals by itself. If it does not,
	// After is how long it was watched beyond the end of the run.
	After metav1.Duration `json:"after"`
}

// String describes the healing in a few words, or returns "" if it is unknown.
func (h Healing) String() string { return h.Describe("") }

// Describe is String with the name of the program whose restart was tried. The name may be "".
func (h Healing) Describe(program string) string {
	program = cmp.Or(program, "the operator")
	switch after := syntax.ShortDuration(h.After.Duration); {
	case h.Way == ByItself:
		return "recovers after " + after
	case h.Way == AtRestart && h.After.Duration < pastResync:
		return "recovers when " + program + " restarts, and not within " + after + " otherwise"
	case h.Way == AtRestart:
		return "recovers only when " + program + " restarts"
	case h.Way == Never:
		return "never recovers"
	}
	return ""
}

const (
	// PastBackoff exceeds the longest delay of a work queue's default rate limiter, and pastResync
	// controller-runtime's resync period of 10 hours with its jitter.
	PastBackoff = 20 * time.Minute
	pastResync  = 11*time.Hour + PastBackoff
	// afterRestart is how long a restarted operator has to correct the state.
	afterRestart = 6 * time.Minute
	// resyncSteps and cheapSteps limit the steps of the long wait for a resync. If a restart heals the
	// state, a resync may too, and the limit is resyncSteps: enough for a leader that renews its Lease
	// every two seconds. If a restart does not heal, a resync is unlikely to, and the limit is cheapSteps.
	resyncSteps, cheapSteps = 21_000, 2_000
	// cheapWait limits the virtual time of the long wait if a restart does not heal. Even an idle hour
	// costs as much as several runs.
	cheapWait = time.Hour + PastBackoff
	// maxProbes bounds the runs that look for the time of the healing.
	maxProbes = 4
)

// HealingOf returns the healing of the named check. run repeats the failing run with an aftermath, and need not record
// exchanges.
func HealingOf(result func(run.Aftermath) *run.Result, name string) Healing {
	s := &study{name: name, run: result}
	wait := PastBackoff
	short := s.run(run.Aftermath{Wait: wait})
	switch healed, known := s.outcome(short); {
	case !known:
		return Healing{}
	case healed:
		return s.byItself(short, wait)
	}
	restartHeals, known := s.outcome(s.run(run.Aftermath{Wait: afterRestart, Restart: true}))
	if !known {
		return Healing{}
	}
	way, long := Never, min(cheapWait, affordable(short.Trace, cheapSteps))
	if restartHeals {
		way = AtRestart
	}
	if restartHeals && affordable(short.Trace, resyncSteps) == pastResync { // a wait that ends before the resync shows little
		long = pastResync
	}
	if long > 2*wait {
		r := s.run(run.Aftermath{Wait: long})
		if healed, known := s.outcome(r); healed {
			return s.byItself(r, long)
		} else if known {
			wait = long
		}
	}
	return Healing{way, metav1.Duration{Duration: wait}}
}

// HealingApplies reports whether a check of a scenario is about a state that may heal, as opposed to something
// that happened, such as a panic.
func HealingApplies(s *run.LoadedScenario, name string) bool {
	for _, c := range s.Expect {
		switch c.Demand.(type) {
		case *check.Oracle, *check.Ends, *check.Eventually, *check.NotAtEnd, *check.DeletionsEnd:
			if c.Name == name {
				return true
			}
		}
	}
	return false
}

// A study repeats one failing run.
type study struct {
	name string
	run  func(run.Aftermath) *run.Result
}

// outcome reports whether the check holds after an aftermath, and whether the run can tell.
func (s *study) outcome(r *run.Result) (healed, known bool) {
	i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == s.name })
	if r.Status != run.Judged || i < 0 || !HealingApplies(r.Scenario, s.name) || r.Checks[i].Vacuous ||
		slices.Contains(r.Failed(), check.HotLoop) || slices.ContainsFunc(r.Exits, func(e run.Exit) bool { return e.Panicked }) {
		return false, false
	}
	for _, v := range r.Violations {
		if v.Check == s.name && v.Oracle == oracle.CleansUp && v.Differences[0].Change == oracle.Recreated {
			return false, false // a recreation is a past event, which cannot heal
		}
	}
	return r.Checks[i].OK, true
}

// affordable returns the longest wait that takes about budget steps. t is the trace of a run that waited
// for PastBackoff, and the second half of that wait gives the rate of steps.
func affordable(t *engine.Trace, budget int) time.Duration {
	const sample = PastBackoff / 2
	steps := 1
	for i := len(t.Steps) - 1; i >= 0 && t.Steps[i].At > t.End-sample; i-- {
		steps++
	}
	return min(pastResync, (sample * time.Duration(budget) / time.Duration(steps)).Truncate(PastBackoff))
}

// byItself finds when the state healed in r, whose aftermath had the given length.
func (s *study) byItself(r *run.Result, wait time.Duration) Healing {
	end := r.Trace.End - wait
	var last time.Duration
	var bursts []time.Duration // when each burst of changes in the aftermath ends
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		switch {
		case step.Point.Process == engine.User:
			last = step.At
		case step.At <= end || !run.Wrote(r.Trace.Steps[i:i+1], []string{step.Point.Process}):
		case len(bursts) > 0 && step.At-bursts[len(bursts)-1] < time.Second:
			bursts[len(bursts)-1] = step.At
		default:
			bursts = append(bursts, step.At)
		}
	}
	at := r.Checks[slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == s.name })].At
	if at == r.Trace.End { // the check does not say since when it holds
		at = s.firstHealed(end, bursts)
	}
	after := max(at-last, time.Second).Round(time.Second)
	if after > 5*time.Minute {
		after = after.Round(time.Minute)
	}
	return Healing{ByItself, metav1.Duration{Duration: after}}
}

// firstHealed returns the time at which the state heals. bursts holds the end of each burst of changes
// after the run's regular end, and firstHealed bisects them for the first after which the check holds.
func (s *study) firstHealed(end time.Duration, bursts []time.Duration) time.Duration {
	for range maxProbes {
		if len(bursts) <= 1 {
			break
		}
		middle := (len(bursts) - 1) / 2
		if healed, _ := s.outcome(s.run(run.Aftermath{Wait: bursts[middle] - end + time.Second/2})); healed {
			bursts = bursts[:middle+1]
		} else {
			bursts = bursts[middle+1:]
		}
	}
	if len(bursts) == 0 {
		return end
	}
	return bursts[len(bursts)-1]
}
