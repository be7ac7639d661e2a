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

// doubtLastingState takes two schedules with the same pause. The test fails in patient, and plain has no fault.
func doubtLastingState(a *analysis.FailureAnalysis, patient, plain races.Schedule) (_ analysis.ControlVerdict, ok bool) {
	failing := a.Run(patient)
	stuck := a.TestIn(failing)
	loaded := a.ScenarioIn(failing)
	passing := a.Run(plain)
	if !a.GetsFurther(a.TestIn(passing)) {
		passing = a.Run(a.Plain(a.Schedule))
	}
	if !runquery.SeesDifference(loaded, a.ScenarioIn(passing)) {
		return undecided("the objects that the test reads end as in a passing run, apart from the order of named items such as conditions, so no run shows a wrong state"), true
	}
	if key, isRetrying := runquery.RetryingKey(stuck); isRetrying {
		return undecided("the state is wrong while "+key.Describe(stuck.End), "the API server accepts that controller's writes, so it may be waiting for something that envtest lacks"), true
	}
	if a.Suite().Fakes.HasObjects || !runquery.CreatesWorkload(loaded.Operations) {
		return analysis.ControlVerdict{}, false
	}
	if runquery.HasLostUpdate(loaded, a.ScenarioIn(passing)) { // the events of a pod may bring the field back, but the state was not waiting for them
		return analysis.ControlVerdict{}, false
	}
	return doubtWithoutPods(a, patient, plain)
}

// doubtWithoutPods repeats both schedules in a working cluster. A status may rightly wait for a pod, which envtest never starts.
func doubtWithoutPods(a *analysis.FailureAnalysis, patient, plain races.Schedule) (_ analysis.ControlVerdict, ok bool) {
	inCluster := func(c *suite.Invocation) { c.HasWorkingCluster = true }
	faulted := a.RunChanged(patient, inCluster)
	stuck := a.TestIn(faulted)
	hasFaults := len(runquery.Filter(a.ScenarioIn(faulted).Operations, runquery.HasFault)) >= len(a.Schedule.Faults())
	if a.GetsFurther(stuck) && hasFaults {
		return undecided("the test passes in a cluster that starts pods, so the state may stay wrong only because envtest starts none"), true
	}
	unknown := undecided("the state may be waiting for a pod, which envtest never starts, and the test does not show the same failure in a cluster that starts pods")
	if !a.FailsAgain(stuck) {
		return unknown, true
	}
	usual := a.RunChanged(plain, inCluster)
	isSameWithoutFault := a.FailsAgain(a.TestIn(usual)) && runquery.EndAlike(a.ScenarioIn(faulted), a.ScenarioIn(usual))
	if isSameWithoutFault {
		return undecided("in a cluster that starts pods, the state ends the same with and without the fault"), true
	}
	reachesAssertion := a.FailsAgain(a.TestIn(usual)) || a.GetsFurther(a.TestIn(usual))
	if !reachesAssertion {
		return unknown, true
	}
	return analysis.ControlVerdict{}, false
}
