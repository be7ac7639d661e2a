package request

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// judgeRequests judges a failure with late or failed requests, or without any fault. A failed request is our doing, so it
// counts only if the cluster stays wrong.
func judgeRequests(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	v := control(a)
	v.IsOfState = true
	if missing := a.Result.Missing.Among(capability.CacheReads, capability.QueueTracing); missing != nil {
		v.Evidence = append(v.Evidence, "the named operations may be the wrong ones: "+missing.Problem())
	}
	needsCollector := false
	if v.Class == races.ControllerBug {
		needsCollector = passesWithGarbageCollector(a)
	}
	if needsCollector {
		const lack = "it passes with the garbage collector that a real cluster has and envtest lacks"
		if a.Schedule.HasErrors() {
			return analysis.ControlVerdict{Excuse: lack, EndsRight: true}
		}
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{lack}}
	}
	if v.Class != races.ControllerBug && a.Schedule.HasErrors() {
		v.Excuse = analysis.NeedsError
	}
	return v
}

// control makes the control runs, and stops at the first that decides.
func control(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	plain := a.Plain(a.Schedule)
	passing := a.TestIn(a.Run(plain))
	if a.Seen.IsUnprovoked && analysis.RunsAlone(a) {
		return controlUnprovoked(a)
	}
	disturbed, isDisturbed := a.ControlParallel()
	if isDisturbed {
		return disturbed
	}
	if a.FailsAgain(passing) && a.Seen.IsNarrowed {
		return analysis.ControlVerdict{Excuse: "it builds on a test that its schedule has left out"}
	}
	if a.FailsAgain(passing) {
		return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{"it needs no delay, and passes in another order of the tests"}}
	}
	if len(a.Operations()) == 0 && a.GetsFurther(passing) {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{analysis.NeedsOnlyChance}}
	}
	if w := runquery.UnexpectedRejection(a.Failing, passing); w != nil {
		return a.BlameTest(w, passing, analysis.RejectsOwnWrite)
	}
	short := a.ShortPause()
	var pause time.Duration
	for _, longer := range []time.Duration{short, analysis.Patience} {
		patient := a.TestIn(a.Run(a.Paused(a.Schedule, longer)))
		if a.GetsFurther(patient) {
			return a.BlameHaste(patient, analysis.CuredBy(longer), longer)
		}
		if a.FailsAgain(patient) {
			pause = longer
			if patient.End-runquery.QuietSince(patient) > analysis.Patience/3 { // the assertion is patient by itself
				break
			}
		}
	}
	if pause > 0 {
		later := a.TestIn(a.Run(a.Paused(plain, short)))
		if a.FailsAgain(later) {
			return a.BlameTest(runquery.FailedRead(a.Failing), passing, analysis.ExpectsTransient)
		}
	}
	if w := racesOutsideCluster(a); w != nil {
		return a.BlameTest(w, passing, "the controller reacts to the test's write before the test has done its next step outside the cluster, such as setting up a fake")
	}
	for _, pause := range []time.Duration{pause, min(pause, short), 0} { // a long pause may exceed a timeout of the test
		if settled := a.Run(a.Paused(plain, pause)); a.GetsFurther(a.TestIn(settled)) {
			return controlLasting(a, a.Paused(a.Schedule, pause), a.ScenarioIn(settled))
		}
	}
	return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"no control run passes"}}
}

// controlLasting judges a failure that waiting does not cure. patient is the schedule with the wait, and passing is a run
// with the same wait and no fault.
func controlLasting(a *analysis.FailureAnalysis, patient races.Schedule, passing *suite.TestRun) analysis.ControlVerdict {
	stuck := a.ScenarioIn(a.Run(patient))
	quiet := runquery.QuietSince(stuck)
	wrong := runquery.StateDifference(stuck, passing)
	stays := fmt.Sprintf("the state is still wrong %v after the fault", runquery.Rounded(stuck.End-quiet))
	if wrong != "" {
		stays += ": " + wrong
	}
	if stuck.End-quiet < planning.UsualDelay {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"no control run could make the test wait before it fails"}}
	}
	if isOnlyTestLate(a.Schedule) && !runquery.DelaysAWrite(a.Failing) {
		return a.BlameTest(runquery.Last(a.Operations(), runquery.HasFault), passing, "only the test is late, and it writes nothing afterwards: it relies on being faster than the controller")
	}
	resynced := a.Resynced(patient, (quiet+stuck.End)/2, wire.ResyncControllerRuntime)
	if a.GetsFurther(resynced) {
		return analysis.BlameLostWakeUp(stays)
	}
	if hasOtherQueues(stuck) {
		resynced = a.Resynced(patient, (quiet+stuck.End)/2, wire.ResyncAllQueues)
	}
	if !a.GetsFurther(resynced) {
		return controlWrites(a, patient, passing, []string{stays, describeResync(a, resynced)})
	}
	v := controlWrites(a, patient, passing, []string{stays})
	if v.Class == races.TestRace {
		return v
	}
	bug := analysis.BlameLostWakeUp(stays)
	if !a.Schedule.HasErrors() { // released IDs do not depend on other queues; with an error, v would have been no finding
		bug.ForID = &v
	}
	return bug
}

// hasOtherQueues reports whether a failing run has a work queue that does not belong to controller-runtime.
func hasOtherQueues(t *suite.TestRun) bool {
	return t.Failure != nil && slices.ContainsFunc(t.Failure.Queues, func(q wire.QueueState) bool { return !q.OfControllerRuntime })
}

func isOnlyTestLate(s races.Schedule) bool {
	all := s.Faults()
	return len(all) > 0 && runquery.HoldsForAll(all, func(f engine.Fault) bool { return f.Process() == wire.ActorTest })
}

// controlWrites continues controlLasting. It asks whether the test's own writes have led to the wrong state. stays is the
// evidence so far.
func controlWrites(a *analysis.FailureAnalysis, patient races.Schedule, passing *suite.TestRun, stays []string) analysis.ControlVerdict {
	stuck := a.ScenarioIn(a.Run(patient))
	wrong := runquery.StateDifference(stuck, passing)
	slowsOnlyTest := isOnlyTestLate(a.Schedule)
	short := a.ShortPause()
	other, racing := runquery.OtherWrite(stuck, passing), runquery.OvertakingWrite(stuck, passing)
	switch {
	case slowsOnlyTest && other != nil:
		return a.BlameTest(other, passing, "the test writes something else if the controller is ahead of it")
	case slowsOnlyTest && wrong == "":
		return a.BlameTest(runquery.Last(a.Operations(), runquery.HasFault), passing, "the cluster ends as in a passing run, and only the test is late: it relies on being faster than the controller")
	case slowsOnlyTest:
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: append(stays, "only the test is late, so it may rely on being faster than the controller")}
	case wrong != "" && other == nil && racing == nil:
		return analysis.ControlVerdict{Class: races.ControllerBug, Evidence: append(stays, "the test makes the same writes as in a passing run, in the same states")}
	}
	if other != nil {
		if v, ok := controlEarlyReads(a, patient, a.TestIn(a.Run(patient)), other, short); ok {
			return v
		}
	}
	paced := inStep(a, patient, short)
	const curedByWaiting = "the test passes if it waits for the controllers after each of its writes"
	switch passes := a.GetsFurther(paced); {
	case passes && other != nil:
		return a.BlameTest(other, passing, "the test reads an unfinished state, and then makes other writes than in a passing run", curedByWaiting)
	case passes && wrong == "":
		return a.BlameTest(cmp.Or(racing, runquery.FailedRead(a.Failing)), passing, "the cluster ends as in a passing run", curedByWaiting)
	case passes:
		return analysis.ControlVerdict{Class: races.Undecided, TestOperation: racing, RacingWrite: runquery.RacingWriteOf(racing, stuck, passing), Evidence: append(stays, curedByWaiting+", but a user need not wait: if users may act as the test does, fix the controller")}
	case wrong == "":
		return analysis.ControlVerdict{Class: races.Undecided, EndsRight: true, Evidence: []string{"the cluster ends as in a passing run, so the test objects to something else, such as a count of calls, an Event or a metric"}}
	case a.FailsAgain(paced):
		plainInStep := inStep(a, a.Plain(a.Schedule), short)
		if a.GetsFurther(plainInStep) {
			return analysis.ControlVerdict{Class: races.ControllerBug, Evidence: append(stays, "the test fails too if it waits for the controllers after each of its writes")}
		}
	}
	return analysis.ControlVerdict{Class: races.Undecided, Evidence: stays}
}

// describeResync says what a run of resynced shows in which the test has not got further.
func describeResync(a *analysis.FailureAnalysis, resynced *suite.TestRun) string {
	const unknown = "no control run shows whether another reconcile would repair it"
	missing := a.Result.Missing.Among(capability.Resync)
	switch {
	case missing != nil:
		return unknown + ": " + missing.Problem()
	case resynced.Failure == nil || resynced.Failure.Place.File == "": // only a failure with a place reports the count
		return unknown
	case resynced.Failure.ResyncedKeys == 0:
		return unknown + ": no key was enqueued again, because no work queue had handed one out"
	}
	return "enqueuing every key again does not repair it"
}

// controlEarlyReads looks for a read that has misled the test: if the test waits before that read, it writes something
// else and passes. failing is the run of s. The read precedes wrong, or else the last write of that run.
func controlEarlyReads(a *analysis.FailureAnalysis, s races.Schedule, failing *suite.TestRun, wrong *suite.Operation, wait time.Duration) (_ analysis.ControlVerdict, ok bool) {
	end := slices.Index(failing.Operations, wrong)
	if end < 0 {
		end = max(slices.Index(failing.Operations, runquery.Last(failing.Operations, runquery.IsTestWrite)), 0)
	}
	var reads []*suite.Operation
	for _, o := range slices.Backward(failing.Operations[:end]) {
		if runquery.IsTestRequest(o) && !o.IsWrite() && len(reads) < analysis.MaxEarlyReads && runquery.First(reads, func(r *suite.Operation) bool { return r.Origin == o.Origin }) == nil {
			reads = append(reads, o)
		}
	}
	for _, read := range reads {
		later := a.TestIn(a.Run(s.WithFault(engine.Fault{Point: read.Point.String(), Delay: wait})))
		if a.GetsFurther(later) && runquery.OtherWrite(failing, later) != nil {
			return a.BlameTest(read, later, fmt.Sprintf("the test acts on an unfinished state: if it reads %v later, it makes other writes and passes", wait)), true
		}
	}
	return analysis.ControlVerdict{}, false
}
