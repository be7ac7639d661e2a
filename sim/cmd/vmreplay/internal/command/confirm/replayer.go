package confirm

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

// A replayer makes real runs of one scenario.
type replayer struct {
	*Options
	cluster   *realtime.Cluster
	simulated *run.Result
	deadline  time.Time
	version   string
	// runs counts the real runs, and first is the number of the first one of the current attempt. The others are
	// reference runs.
	runs, first int
	unhurried   bool
}

// retargets bounds how often the faults of a finding get other targets.
const retargets = 2

// replay tries to repeat the simulated run. Only a run with all its waits may contradict that run, because some checks
// are about time. An error may have to be logged for minutes, and a shortened wait may skip the Job that meets a
// deadline. With an error, replay returns the outcome of the last run that has ended, or nil.
func (r *replayer) replay() (outcome *Confirmation, _ error) {
	original := stretched(r.simulated.ExactSchedule())
	schedule, tried := original, map[string]bool{}
	for attempt := 0; ; attempt++ {
		actual, err := r.run(schedule)
		if err != nil {
			return outcome, err
		}
		outcome = judge(r.simulated, actual)
		outcome.Server, outcome.Quiet = r.version, r.cluster.Pace.Quiet
		if r.unhurried {
			outcome.Quiet = 0
		}
		fails := len(failures(r.simulated)) > 0
		if agree := fails == (outcome.Verdict == Confirmed); agree || r.unhurried {
			return outcome, nil
		}
		if other := retarget(original, schedule, r.simulated.Trace, actual.Trace, tried); fails && other != nil && attempt < retargets {
			schedule = other
			r.notifyf(topicReal, "again, with the faults at other occurrences of their requests")
			continue
		}
		length := fullLength(r.simulated)
		switch {
		case outcome.Verdict == Untried:
			return outcome, nil
		case length > time.Until(r.deadline):
			outcome.Verdict = Untried
			outcome.Evidence = append(outcome.Evidence, fmt.Sprintf("that run had shortened waits; one with all of them takes %v: give a longer --for", length))
			return outcome, nil
		}
		schedule, r.unhurried = original, true
		r.notifyf(topicReal, "again, without shortened waits, which takes up to %v", length)
	}
}

// fullLength returns how long a real run with all its waits may take. A hot loop or a panic ends the simulated run
// early, but not a real run that lacks it.
func fullLength(simulated *run.Result) time.Duration {
	return max(simulated.Trace.End, simulated.Scenario.Until).Round(time.Second)
}

// shortestDelay is the least delay of a request or a watch event in a real run. A delay of 5 ms lets several simulated
// requests overtake an event, but hardly one real request.
const shortestDelay = time.Second

// stretched returns a schedule whose delays suit a real server.
func stretched(schedule []scenario.Fault) []scenario.Fault {
	schedule = slices.Clone(schedule)
	for i := range schedule {
		if f := &schedule[i]; f.Delay > 0 && f.Process() != engine.User {
			f.Delay = max(f.Delay, shortestDelay)
		}
	}
	return schedule
}

// realRepeats replaces Limits.PerKey. A real round trip takes so long that no loop reaches the simulation's limit.
const realRepeats = 40

// run makes a real run with a schedule, and the reference runs of its oracles.
func (r *replayer) run(schedule []scenario.Fault) (*run.Result, error) {
	s, scenario := *r.simulated.Scenario, *r.simulated.Scenario.Scenario
	s.Scenario, scenario.Schedule = &scenario, schedule
	o := r.cluster.Options()
	if slices.Contains(r.simulated.Failed(), check.HotLoop) {
		o.Limits.PerKey = realRepeats
	}
	r.first = r.runs + 1
	result := simulator.Run(r.T, &s, r.simulated.Variant, o)
	return result, r.cluster.Err()
}

func (r *replayer) started(version string) {
	r.version, r.runs = version, r.runs+1
	isReference, what := r.runs > r.first, "the scenario"
	if isReference {
		what = "a run to compare with"
	}
	r.cluster.Pace.Unhurried = r.unhurried && !isReference
	r.notifyf(topicReal, "run %d, on a new kube-apiserver %s: %s", r.runs, version, what)
	if r.runs < r.first+2 && slices.ContainsFunc(r.simulated.Violations, func(v run.OracleFailure) bool { return oracle.JudgesEdits(v.Oracle) }) {
		r.cluster.Prefetch() // such an oracle makes two reference runs
	}
}

func (r *replayer) stepped(s *engine.Step) {
	r.notifyf(topicReal, "  %s: %s", s.Point.Action(), s.Outcome)
}
