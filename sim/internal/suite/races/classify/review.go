package classify

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Review lets a controller keep the blame only if the state is wrong while the controllers are at rest. It is a step of its
// own because IDs and the verdicts of saved findings come from the verdict of Judge, and so stay as they were released.
func Review(a *analysis.FailureAnalysis, v analysis.ControlVerdict) analysis.ControlVerdict {
	if !needsReview(a, v) {
		return v
	}
	corrected, isDoubtful := doubtBlame(a, v)
	isCorrection := v.Class == races.ControllerBug || corrected.Class == races.TestRace
	if !isDoubtful || !isCorrection {
		return v
	}
	corrected.ForID = v.Identified()
	return corrected
}

// excusedAfterError takes the verdict on a controller that soon recovers. Judge excuses those too if they need an error.
func excusedAfterError(a *analysis.FailureAnalysis, v analysis.ControlVerdict) analysis.ControlVerdict {
	if a.Schedule.HasErrors() {
		v.Excuse = analysis.NeedsError
	}
	return v
}

// needsReview also selects an undecided failure whose longest control run was cut short while a key was pending.
func needsReview(a *analysis.FailureAnalysis, v analysis.ControlVerdict) bool {
	switch {
	case v.Excuse != "" || !v.IsOfState || a.Failing.Failure.IsCrash:
		return false
	case v.Class == races.Undecided:
		return !a.Schedule.HasOnlyStalls() && len(runquery.PendingKeys(a.Failing)) > 0 && longestWait(a) < analysis.Patience
	}
	return v.Class == races.ControllerBug
}

func undecided(evidence ...string) analysis.ControlVerdict {
	return analysis.ControlVerdict{Class: races.Undecided, Evidence: evidence}
}

// doubtBlame returns another verdict, if a run speaks against a bug of the controller.
func doubtBlame(a *analysis.FailureAnalysis, blame analysis.ControlVerdict) (_ analysis.ControlVerdict, ok bool) {
	if found, ok := runquery.InterferenceIn(a.Result, a.Failing); ok {
		return undecided(found.Text), true
	}
	if missing := a.Result.Missing.Among(capability.QueueTracing); missing != nil {
		return undecided("no run shows whether a retry is still due: " + missing.Problem()), true
	}
	if a.Schedule.HasOnlyStalls() { // a pause could keep the stall from having its effect
		return doubtRest(a, a.Schedule)
	}
	wait := longestWait(a)
	patient := a.Paused(a.Schedule, wait)
	stuck := a.TestIn(a.Run(patient))
	switch {
	case a.GetsFurther(stuck):
		return excusedAfterError(a, a.BlameHaste(stuck, analysis.CuredBy(wait), wait)), true
	case !a.FailsAgain(stuck):
		patient = a.Schedule
	}
	if v, ok := doubtRest(a, patient); ok {
		return v, true
	}
	plain := a.Paused(a.Plain(a.Schedule), wait)
	if v, ok := doubtExpectation(a, patient, plain, blame.LosesWakeUp); ok {
		return v, true
	}
	if blame.Class != races.ControllerBug {
		return analysis.ControlVerdict{}, false
	}
	if v, ok := doubtTestOrder(a.Operations(), blame); ok {
		return v, true
	}
	if blame.LosesWakeUp {
		return analysis.ControlVerdict{}, false
	}
	return doubtLastingState(a, patient, plain)
}

// longestWait returns the longest of a few pauses that the test's own deadline allows, or 0.
func longestWait(a *analysis.FailureAnalysis) time.Duration {
	for _, wait := range []time.Duration{analysis.Patience, analysis.Patience / 3, analysis.Patience / 10, analysis.Patience / 30} {
		if runquery.WaitsInFull(a.TestIn(a.Run(a.Paused(a.Schedule, wait))), a.Failing) {
			return wait
		}
	}
	return 0
}

// doubtRest looks at the work queues at the failure of a schedule.
func doubtRest(a *analysis.FailureAnalysis, s races.Schedule) (_ analysis.ControlVerdict, ok bool) {
	stuck := a.TestIn(a.Run(s))
	if stuck.Failure == nil { // the search has ended
		return undecided(), true
	}
	if found, ok := runquery.InterferenceIn(a.Run(s), stuck); ok {
		return undecided(found.Text), true
	}
	if queue, isStopped := runquery.StoppedEarly(stuck); isStopped {
		return undecided(runquery.ControllerNamed(queue) + " stops before it has reconciled all its keys, so no control run shows that the state stays wrong"), true
	}
	passing := a.TestIn(a.Run(a.Plain(a.Schedule)))
	if key, isPolling := runquery.PollingKey(stuck, passing); isPolling {
		return undecided("the state is wrong while "+key.Describe(stuck.End), "that controller keeps polling, so it may be waiting for something that envtest lacks"), true
	}
	keys := runquery.PendingKeys(stuck)
	if len(keys) == 0 {
		return analysis.ControlVerdict{}, false
	}
	pending := "when the test fails, " + keys[0].Describe(stuck.End)
	if !a.Schedule.HasOnlyStalls() {
		longer := a.Paused(a.Schedule, longestPause)
		outlasting := a.TestIn(a.Run(longer))
		if a.GetsFurther(outlasting) {
			return recoversLate(pending, fmt.Sprintf("the test passes if it waits %v", longestPause)), true
		}
		if a.FailsAgain(outlasting) && runquery.WaitsInFull(outlasting, a.Failing) {
			s, stuck = longer, outlasting
		}
	}
	return doubtWaitingKeys(a, s, stuck)
}

// longestPause outlasts the usual intervals of controllers that poll, and stays below the timeout of a test.
const longestPause = 2 * time.Minute

// doubtWaitingKeys judges the keys that no pause can outlast, by enqueuing them early. stuck is the test in the run of s.
func doubtWaitingKeys(a *analysis.FailureAnalysis, s races.Schedule, stuck *suite.TestRun) (_ analysis.ControlVerdict, ok bool) {
	keys := runquery.PendingKeys(stuck)
	if len(keys) == 0 {
		return analysis.ControlVerdict{}, false
	}
	pending := "the state is wrong while " + keys[0].Describe(stuck.End)
	if keys[0].State != wire.KeyWaiting {
		return undecided(pending), true
	}
	hurried := a.Resynced(s, (runquery.QuietSince(stuck)+stuck.End)/2, wire.ResyncWaitingKeys)
	const cure = "the test passes if that reconcile comes early"
	if a.GetsFurther(hurried) && keys[0].Due-runquery.QuietSince(stuck) <= analysis.Patience {
		return excusedAfterError(a, a.BlameHaste(hurried, pending+", and "+cure, analysis.Patience)), true
	}
	if a.GetsFurther(hurried) {
		return recoversLate(pending, cure), true
	}
	// A routine reconcile that has come early without helping belongs to other work.
	isTested := a.FailsAgain(hurried) && hurried.Failure.ResyncedKeys > 0
	if isTested && runquery.HoldsForAll(slices.Concat(keys, runquery.PendingKeys(hurried)), runquery.UnfinishedKey.IsRoutine) {
		return analysis.ControlVerdict{}, false
	}
	return undecided(pending), true
}

func recoversLate(pending, cure string) analysis.ControlVerdict {
	v := undecided(pending, cure+", so the controller recovers, but perhaps too slowly")
	v.EndsRight = true
	return v
}

// doubtExpectation asks whether the test accepts the state to which the controllers converge without any fault. The two
// schedules have the same pause, and the test fails in patient. If the test rejects that state too, only a lost wake-up that
// ends in yet another state keeps its blame.
func doubtExpectation(a *analysis.FailureAnalysis, patient, plain races.Schedule, losesWakeUp bool) (_ analysis.ControlVerdict, ok bool) {
	stuck := a.ScenarioIn(a.Run(patient))
	settled := a.ScenarioIn(a.Run(plain))
	// An Eventually may poll several assertions. A run that fails a later one has met the expectation under review.
	isRejectedToo := func(t *suite.TestRun) bool {
		return a.FailsAgain(t) && !runquery.PollsFurther(t.Failure, stuck.Failure)
	}
	if isRejectedToo(settled) && runquery.WaitsInFull(a.TestIn(a.Run(plain)), a.Failing) {
		if !runquery.EndAlike(stuck, settled) {
			return undecided(analysis.ExpectsTransient, "the cluster ends in another state with the fault, but the test accepts neither"), !losesWakeUp
		}
		passing := a.TestIn(a.Run(a.Plain(a.Schedule)))
		const isAlike = "the cluster ends in the same state with and without the fault"
		return excusedAfterError(a, a.BlameTest(runquery.FailedRead(a.Failing), passing, analysis.ExpectsTransient, isAlike)), true
	}
	if len(a.Failing.Failure.Queues) == 0 || !a.GetsFurther(a.TestIn(a.Run(plain))) {
		return analysis.ControlVerdict{}, false
	}
	if at := middleOfPause(settled); at > 0 {
		r := a.RunChanged(plain, analysis.Resyncing(at, wire.ResyncControllerRuntime))
		keepsBlame := losesWakeUp && !runquery.EndAlike(stuck, a.ScenarioIn(r))
		if isRejectedToo(a.TestIn(r)) && !keepsBlame {
			return undecided("without any fault, one more reconcile fails the test too, so the test may expect a state that does not last"), true
		}
	}
	return analysis.ControlVerdict{}, false
}

// middleOfPause returns a time at which the test of a run without faults waits, or 0.
func middleOfPause(t *suite.TestRun) time.Duration {
	pause := runquery.Last(t.Operations, runquery.HasFault)
	if pause == nil {
		return 0
	}
	return pause.Raised + pause.Fault.Lasts()/2
}
