package classify

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// This file reviews the failures that another reconcile does not repair. If a reconcile repairs a state, the controller itself
// has shown that the state was wrong. Otherwise only a difference from a passing run says so, and that difference may be
// harmless, or may be the right answer to what envtest lacks.

// A lastingState holds a failing and a passing run with the same pause, each with the operations of all its tests.
type lastingState struct {
	defence
	failing, passing *suite.TestRun
}

// ofLastingState limits a rule to the bugs that only such a difference shows.
func ofLastingState(doubt func(lastingState) (analysis.ControlVerdict, bool)) func(defence) (analysis.ControlVerdict, bool) {
	return func(d defence) (analysis.ControlVerdict, bool) {
		if d.blame.Class != races.ControllerBug || d.blame.LosesWakeUp || !d.mayPause() {
			return analysis.ControlVerdict{}, false
		}
		passing := d.Run(d.calm())
		if !d.GetsFurther(d.TestIn(passing)) {
			passing = d.Reference()
		}
		return doubt(lastingState{d, d.ScenarioIn(d.Run(d.patient())), d.ScenarioIn(passing)})
	}
}

// doubtDifference holds if the test sees the same objects in both runs.
func doubtDifference(s lastingState) (_ analysis.ControlVerdict, holds bool) {
	const evidence = "the objects that the test reads end as in a passing run, apart from the order of named items such as conditions, so no run shows a wrong state"
	return analysis.Undecided(evidence), !runquery.SeesDifference(s.failing, s.passing)
}

// doubtRetries needs a runquery.RetryingKey.
func doubtRetries(s lastingState) (_ analysis.ControlVerdict, holds bool) {
	key, holds := runquery.RetryingKey(s.failing, s.passing)
	const mayWait = "the API server accepts that controller's writes, so it may be waiting for something that envtest lacks"
	return analysis.Undecided("the state is wrong while "+key.Describe(s.failing.End), mayWait), holds
}

// doubtWithoutPods needs a workload among the objects of the failure, and then repeats both schedules in a working cluster. A
// status may rightly wait for a pod, which envtest never starts.
func doubtWithoutPods(s lastingState) (_ analysis.ControlVerdict, holds bool) {
	if s.Suite().Fakes.HasObjects || !runquery.ScopeOf(s.failing, s.passing).HasWorkload() {
		return analysis.ControlVerdict{}, false
	}
	if runquery.HasLostUpdate(s.failing, s.passing) { // the events of a pod may bring the field back, but the state was not waiting for them
		return analysis.ControlVerdict{}, false
	}
	inCluster := func(c *suite.Invocation) { c.HasWorkingCluster = true }
	faulted := s.RunChanged(s.patient(), inCluster)
	stuck := s.TestIn(faulted)
	hasFaults := len(runquery.Filter(s.ScenarioIn(faulted).Operations, runquery.HasFault)) >= len(s.Schedule.Faults())
	if s.GetsFurther(stuck) && hasFaults {
		return analysis.Undecided("the test passes in a cluster that starts pods, so the state may stay wrong only because envtest starts none"), true
	}
	unknown := analysis.Undecided("the state may be waiting for a pod, which envtest never starts, and the test does not show the same failure in a cluster that starts pods")
	if !s.FailsAgain(stuck) {
		return unknown, true
	}
	usual := s.RunChanged(s.calm(), inCluster)
	isSameWithoutFault := s.FailsAgain(s.TestIn(usual)) && runquery.EndAlike(s.ScenarioIn(faulted), s.ScenarioIn(usual))
	if isSameWithoutFault {
		return analysis.Undecided("in a cluster that starts pods, the state ends the same with and without the fault"), true
	}
	reachesAssertion := s.FailsAgain(s.TestIn(usual)) || s.GetsFurther(s.TestIn(usual))
	if !reachesAssertion {
		return unknown, true
	}
	return analysis.ControlVerdict{}, false
}
