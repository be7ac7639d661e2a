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

// lastingRules judge a failure that waiting does not cure.
var lastingRules = []analysis.NamedRule[*lastingFailure]{
	{Name: "no wait", Judge: (*lastingFailure).failsAtOnce},
	{Name: "only the test is late", Judge: (*lastingFailure).isOnlyLookLate},
	{Name: "lost wake-up", Judge: (*lastingFailure).isRepairedByResync},
	{Name: "writes of the test", Judge: func(f *lastingFailure) (analysis.ControlVerdict, bool) {
		return analysis.FirstVerdict(writeRules, f), true
	}},
}

// writeRules ask whether the test's own writes have led to the wrong state.
var writeRules = []analysis.NamedRule[*lastingFailure]{
	{Name: "only the test is late", Judge: (*lastingFailure).isOnlyWriteLate},
	{Name: "wrong state", Judge: (*lastingFailure).hasSameWrites},
	{Name: "test acts on an unfinished state", Judge: (*lastingFailure).isMisledByRead},
	{Name: "cache lacks an own write", Judge: (*lastingFailure).missesOwnWrite},
	{Name: "test writes too early", Judge: (*lastingFailure).isCuredInStep},
	{Name: "same end state", Judge: (*lastingFailure).endsAsUsual},
	{Name: "wrong state", Judge: (*lastingFailure).failsInStep},
	{Name: "no evidence", Judge: func(f *lastingFailure) (analysis.ControlVerdict, bool) { return analysis.Undecided(f.stays...), true }},
}

// A lastingFailure holds two runs with the same pause, of which only the one with the faults fails.
type lastingFailure struct {
	analysis *analysis.FailureAnalysis
	// patient is the schedule with the faults and the pause, and stuck its run.
	patient        races.Schedule
	stuck, passing *suite.TestRun
	// wrong is the runquery.StateDifference of the two runs, and stays the evidence so far.
	wrong string
	stays []string
	// other is the test's first write that differs, and racing its first write that overtakes a controller's. Either may be nil.
	other, racing *suite.Operation
	// paced is nil until inStep is called.
	paced *suite.TestRun
}

func newLastingFailure(a *analysis.FailureAnalysis, patient races.Schedule, passing *suite.TestRun) *lastingFailure {
	stuck := a.ScenarioIn(a.Run(patient))
	f := &lastingFailure{
		analysis: a, patient: patient, stuck: stuck, passing: passing,
		wrong: runquery.StateDifference(stuck, passing), other: runquery.OtherWrite(stuck, passing), racing: runquery.OvertakingWrite(stuck, passing),
	}
	stays := fmt.Sprintf("the state is still wrong %v after the fault", runquery.Rounded(stuck.End-runquery.QuietSince(stuck)))
	if f.wrong != "" {
		stays += ": " + f.wrong
	}
	f.stays = []string{stays}
	return f
}

// evidence returns the evidence so far with one more clause.
func (f *lastingFailure) evidence(clause string) []string {
	return append(slices.Clip(f.stays), clause)
}

// inStep returns the test of a run in which it waits after each of its writes.
func (f *lastingFailure) inStep() *suite.TestRun {
	if f.paced == nil {
		f.paced = inStep(f.analysis, f.patient, f.analysis.ShortPause())
	}
	return f.paced
}

// blameLateness blames the test's last late request.
func (f *lastingFailure) blameLateness(evidence string) analysis.ControlVerdict {
	return f.analysis.BlameTest(runquery.Last(f.analysis.Operations(), runquery.HasFault), f.passing, evidence)
}

// failsAtOnce holds if the test fails right after the fault in spite of the pause.
func (f *lastingFailure) failsAtOnce() (_ analysis.ControlVerdict, holds bool) {
	return analysis.Undecided("no control run could make the test wait before it fails"), f.stuck.End-runquery.QuietSince(f.stuck) < planning.UsualDelay
}

// isOnlyLookLate needs faults that delay nothing but the test's last reads.
func (f *lastingFailure) isOnlyLookLate() (_ analysis.ControlVerdict, holds bool) {
	if !isOnlyTestLate(f.analysis.Schedule) || runquery.DelaysAWrite(f.analysis.Failing) {
		return analysis.ControlVerdict{}, false
	}
	return f.blameLateness("only the test is late, and it writes nothing afterwards: it relies on being faster than the controller"), true
}

// isRepairedByResync needs a run that enqueues every key again, and passes. Otherwise that run adds to the evidence of later rules.
func (f *lastingFailure) isRepairedByResync() (_ analysis.ControlVerdict, holds bool) {
	at := (runquery.QuietSince(f.stuck) + f.stuck.End) / 2
	bug := analysis.BlameLostWakeUp(f.stays[0])
	resynced := f.analysis.Resynced(f.patient, at, wire.ResyncControllerRuntime)
	if f.analysis.GetsFurther(resynced) {
		return bug, true
	}
	if hasOtherQueues(f.stuck) {
		resynced = f.analysis.Resynced(f.patient, at, wire.ResyncAllQueues)
	}
	if !f.analysis.GetsFurther(resynced) {
		f.stays = f.evidence(describeResync(f.analysis, resynced))
		return analysis.ControlVerdict{}, false
	}
	v := analysis.FirstVerdict(writeRules, f)
	if v.Class == races.TestRace {
		return v, true
	}
	if !f.analysis.Schedule.HasErrors() { // released IDs do not depend on other queues; with an error, v would have been no finding
		bug.ForID = &v
	}
	return bug, true
}

// isOnlyWriteLate needs faults that delay nothing but the test.
func (f *lastingFailure) isOnlyWriteLate() (_ analysis.ControlVerdict, holds bool) {
	switch {
	case !isOnlyTestLate(f.analysis.Schedule):
		return analysis.ControlVerdict{}, false
	case f.other != nil:
		return f.analysis.BlameTest(f.other, f.passing, "the test writes something else if the controller is ahead of it"), true
	case f.wrong == "":
		return f.blameLateness("the cluster ends as in a passing run, and only the test is late: it relies on being faster than the controller"), true
	}
	return analysis.Undecided(f.evidence("only the test is late, so it may rely on being faster than the controller")...), true
}

// hasSameWrites needs another end state after the same writes of the test.
func (f *lastingFailure) hasSameWrites() (_ analysis.ControlVerdict, holds bool) {
	evidence := f.evidence("the test makes the same writes as in a passing run, in the same states")
	return analysis.ControlVerdict{Class: races.ControllerBug, Evidence: evidence}, f.wrong != "" && f.other == nil && f.racing == nil
}

// isMisledByRead needs the run of controlEarlyReads.
func (f *lastingFailure) isMisledByRead() (_ analysis.ControlVerdict, holds bool) {
	if f.other == nil {
		return analysis.ControlVerdict{}, false
	}
	return controlEarlyReads(f.analysis, f.patient, f.analysis.TestIn(f.analysis.Run(f.patient)), f.other, f.analysis.ShortPause())
}

// isCuredInStep needs a test that passes if it waits after each of its writes.
func (f *lastingFailure) isCuredInStep() (_ analysis.ControlVerdict, holds bool) {
	const curedByWaiting = "the test passes if it waits for the controllers after each of its writes"
	switch {
	case !f.analysis.GetsFurther(f.inStep()):
		return analysis.ControlVerdict{}, false
	case f.other != nil:
		return f.analysis.BlameTest(f.other, f.passing, "the test reads an unfinished state, and then makes other writes than in a passing run", curedByWaiting), true
	case f.wrong == "":
		return f.analysis.BlameTest(cmp.Or(f.racing, runquery.FailedRead(f.analysis.Failing)), f.passing, "the cluster ends as in a passing run", curedByWaiting), true
	}
	v := analysis.Undecided(f.evidence(curedByWaiting + ", but a user need not wait: if users may act as the test does, fix the controller")...)
	v.TestOperation = f.racing
	v.RacingWrite = runquery.RacingWriteOf(f.racing, f.stuck, f.passing)
	return v, true
}

// endsAsUsual needs the end state of the passing run.
func (f *lastingFailure) endsAsUsual() (_ analysis.ControlVerdict, holds bool) {
	v := analysis.Undecided("the cluster ends as in a passing run, so the test objects to something else, such as a count of calls, an Event or a metric")
	v.EndsRight = true
	return v, f.wrong == ""
}

// failsInStep needs a test that waits after each of its writes, and then fails only with the faults.
func (f *lastingFailure) failsInStep() (_ analysis.ControlVerdict, holds bool) {
	if !f.analysis.FailsAgain(f.inStep()) || !f.analysis.GetsFurther(inStep(f.analysis, f.analysis.Plain(f.analysis.Schedule), f.analysis.ShortPause())) {
		return analysis.ControlVerdict{}, false
	}
	return analysis.ControlVerdict{Class: races.ControllerBug, Evidence: f.evidence("the test fails too if it waits for the controllers after each of its writes")}, true
}

// hasOtherQueues reports whether a failing run has a work queue that does not belong to controller-runtime.
func hasOtherQueues(t *suite.TestRun) bool {
	return t.Failure != nil && slices.ContainsFunc(t.Failure.Queues, func(q wire.QueueState) bool { return !q.OfControllerRuntime })
}

func isOnlyTestLate(s races.Schedule) bool {
	all := s.Faults()
	return len(all) > 0 && runquery.HoldsForAll(all, func(f engine.Fault) bool { return f.Process() == wire.ActorTest })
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
