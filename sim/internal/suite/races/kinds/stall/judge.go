package stall

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// stallRules judge a failure whose schedule has only stalls. The first rule that holds decides.
var stallRules = []analysis.NamedRule[*stalledFailure]{
	{Name: "tight limit", Judge: (*stalledFailure).needsLongerLimit},
	{Name: "parallel tests", Judge: (*stalledFailure).isDisturbedInParallel},
	{Name: "unapplied stall", Judge: (*stalledFailure).hasNoStall},
	{Name: "rejected write", Judge: (*stalledFailure).failsAtOwnWrite},
	{Name: "test goes on during the stall", Judge: (*stalledFailure).failsDuringStall},
	{Name: "missed deadline", Judge: (*stalledFailure).missesOwnDeadline},
	{Name: "overlap of goroutines", Judge: (*stalledFailure).needsOverlap},
	{Name: "lost wake-up", Judge: (*stalledFailure).isRepairedByResync},
	{Name: "only the test is late", Judge: (*stalledFailure).isOnlyTestLate},
	{Name: "order of two goroutines", Judge: (*stalledFailure).reordersWorkers},
	{Name: "test looks too early", Judge: (*stalledFailure).isCuredAfterStall},
	{Name: "test relies on speed", Judge: (*stalledFailure).reliesOnSpeed},
	{Name: "no evidence", Judge: (*stalledFailure).lacksEvidence},
}

// A stalledFailure holds what stallRules share.
type stalledFailure struct {
	analysis *analysis.FailureAnalysis
	// passing is the surveyed test without faults, and limit the expiredLimit.
	passing *suite.TestRun
	limit   wire.TimerUse
	stalls  []wire.AppliedStall
	// over is the end of the last stall.
	over time.Duration
}

// judgeStalls applies stallRules.
func judgeStalls(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	passing := a.TestIn(a.Surveyed(a.Schedule.WithoutFaults()))
	f := &stalledFailure{analysis: a, passing: passing, limit: expiredLimit(a.Failing, passing), stalls: a.Stalls()}
	for _, s := range f.stalls {
		f.over = max(f.over, s.At+s.Delay)
	}
	return analysis.FirstVerdict(stallRules, f)
}

func testRace(evidence ...string) analysis.ControlVerdict {
	return analysis.ControlVerdict{Class: races.TestRace, Evidence: evidence}
}

// needsLongerLimit needs a test that times out, and passes with a longer limit.
func (f *stalledFailure) needsLongerLimit() (_ analysis.ControlVerdict, holds bool) {
	if f.limit.Length == 0 || !f.analysis.GetsFurther(withLongerLimit(f.analysis, f.limit)) {
		return analysis.ControlVerdict{}, false
	}
	return judgeTightLimit(f.analysis, f.limit.Length), true
}

func (f *stalledFailure) isDisturbedInParallel() (_ analysis.ControlVerdict, holds bool) {
	return f.analysis.ControlParallel()
}

func (f *stalledFailure) hasNoStall() (_ analysis.ControlVerdict, holds bool) {
	return analysis.Undecided("it fails although no goroutine has come to the point of a stall"), len(f.stalls) == 0
}

// failsAtOwnWrite needs a rejection of the test's last write that the passing run lacks.
func (f *stalledFailure) failsAtOwnWrite() (_ analysis.ControlVerdict, holds bool) {
	w := runquery.RejectedWrite(f.analysis.Failing)
	if w == nil || runquery.RejectedWrite(f.passing) != nil {
		return analysis.ControlVerdict{}, false
	}
	return f.analysis.BlameTest(w, f.passing, analysis.RejectsOwnWrite), true
}

// failsDuringStall needs a test that fails without a timeout while a goroutine is still held, and a sign that the test should wait.
func (f *stalledFailure) failsDuringStall() (_ analysis.ControlVerdict, holds bool) {
	switch {
	case f.limit.Length > 0 || f.analysis.Failing.End >= f.over:
		return analysis.ControlVerdict{}, false
	case pollsLonger(f.analysis.Failing, f.passing):
		return analysis.ControlVerdict{Excuse: missesDeadline}, true
	case runquery.HoldsForAll(f.stalls, isOfTestsSetUp):
		return testRace("the set-up does not wait for its goroutine, and the test fails before that goroutine has begun"), true
	}
	return testRace("the test goes on while the goroutine is still late, and passes if it waits for that goroutine"), isCuredByWaiting(f.analysis, f.stalls)
}

// missesOwnDeadline needs the run of oversleeps.
func (f *stalledFailure) missesOwnDeadline() (_ analysis.ControlVerdict, holds bool) {
	return analysis.ControlVerdict{Excuse: missesDeadline}, oversleeps(f.analysis, f.stalls)
}

// needsOverlap needs the run of judgeOverlap.
func (f *stalledFailure) needsOverlap() (_ analysis.ControlVerdict, holds bool) {
	if f.limit.Length > 0 {
		return analysis.ControlVerdict{}, false
	}
	return judgeOverlap(f.analysis, f.passing)
}

// timeout returns the evidence for a test that times out after the last stall, or nil.
func (f *stalledFailure) timeout() []string {
	if f.limit.Length == 0 || f.analysis.Failing.End <= f.over {
		return nil
	}
	return []string{fmt.Sprintf("the test times out after %v, and also fails with a longer time limit", f.limit.Length)}
}

// isRepairedByResync needs a test that times out, and passes if every key is enqueued again.
func (f *stalledFailure) isRepairedByResync() (_ analysis.ControlVerdict, holds bool) {
	if f.timeout() == nil || len(f.analysis.Failing.Operations) == 0 || stallsOnlyTest(f.stalls) {
		return analysis.ControlVerdict{}, false
	}
	resynced := f.analysis.Resynced(f.analysis.Schedule, (f.over+f.analysis.Failing.End)/2, wire.ResyncControllerRuntime)
	return analysis.BlameLostWakeUp(f.timeout()[0]), f.analysis.GetsFurther(resynced)
}

// isOnlyTestLate needs stalls that hold only the test, outside the code under test.
func (f *stalledFailure) isOnlyTestLate() (_ analysis.ControlVerdict, holds bool) {
	isInTests := func(s wire.AppliedStall) bool { return !runquery.InCodeUnderTest(s.Stack) }
	evidence := append(f.timeout(), "only the test is late: it relies on being faster than a goroutine or a timer")
	return testRace(evidence...), stallsOnlyTest(f.stalls) && runquery.HoldsForAll(f.stalls, isInTests)
}

// reordersWorkers needs stalls in which one goroutine of the code under test overtakes another, and a failure after their end.
func (f *stalledFailure) reordersWorkers() (_ analysis.ControlVerdict, holds bool) {
	isBetweenWorkers := func(s wire.AppliedStall) bool {
		return s.Overtaker != nil && !s.OnTest && !s.Overtaker.OnTest && runquery.InCodeUnderTest(s.Stack) && runquery.InCodeUnderTest(s.Overtaker.Stack)
	}
	evidence := append(f.timeout(), "two goroutines of the code under test only change their order, and the test fails when both have gone on")
	bug := analysis.ControlVerdict{Class: races.ControllerBug, IsOfState: true, Evidence: evidence}
	return bug, runquery.HoldsForAll(f.stalls, isBetweenWorkers) && f.analysis.Failing.End >= f.over
}

// mayBeOfTest is false if the code may have to survive any order of calls, and if the test times out as it would after a lost wake-up.
func (f *stalledFailure) mayBeOfTest() bool {
	mayLoseWakeUp := f.limit.Length > 0 && !stallsOnlyTest(f.stalls)
	return !f.analysis.Failing.Failure.IsCrash && f.analysis.Failing.Failure.Deadlock == nil && !mayLoseWakeUp
}

// isCuredAfterStall needs a test that fails after the stalls, and passes if it waits.
func (f *stalledFailure) isCuredAfterStall() (_ analysis.ControlVerdict, holds bool) {
	isCured := f.mayBeOfTest() && f.analysis.Failing.End >= f.over && isCuredByWaiting(f.analysis, f.stalls)
	return testRace("the test passes if it gives the late goroutine the time to catch up"), isCured
}

// reliesOnSpeed needs the evidenceOfTestRace.
func (f *stalledFailure) reliesOnSpeed() (_ analysis.ControlVerdict, holds bool) {
	if !f.mayBeOfTest() {
		return analysis.ControlVerdict{}, false
	}
	evidence := evidenceOfTestRace(f.analysis, f.stalls, f.passing)
	return testRace(evidence), evidence != ""
}

func (f *stalledFailure) lacksEvidence() (_ analysis.ControlVerdict, holds bool) {
	if evidence := f.timeout(); evidence != nil {
		return analysis.Undecided(evidence...), true
	}
	return analysis.Undecided("the test passes without the stall, and no run shows that waiting would cure it"), true
}

// isOfTestsSetUp reports whether a stall holds a goroutine that a test file starts in the suite's set-up.
func isOfTestsSetUp(s wire.AppliedStall) bool { return s.Point().IsInSetUp() && s.Site.InTestFile() }

// withLongerLimit runs the smallest schedule with a test that waits longer, by more than the stalls take.
func withLongerLimit(a *analysis.FailureAnalysis, limit wire.TimerUse) *suite.TestRun {
	extensions := map[string]time.Duration{limit.Place: limit.Length + 2*a.Schedule.TotalDelay()}
	return a.TestIn(a.RunChanged(a.Schedule, func(c *suite.Invocation) {
		c.Plan.Stalls[a.Failing.Name] = wire.StallPlan{Extensions: extensions}
	}))
}

// judgeTightLimit judges a test that merely runs out of time. Any test does that on a machine that is slow enough, so it is
// a finding only if stalls of a tenth of the limit suffice.
func judgeTightLimit(a *analysis.FailureAnalysis, limit time.Duration) analysis.ControlVerdict {
	factor := min(float64(limit/10)/float64(a.Schedule.TotalDelay()), 1)
	stillFails := a.AdoptIfFails(a.Schedule.WithDelays(func(d time.Duration) time.Duration {
		return time.Duration(float64(d) * factor).Truncate(time.Millisecond)
	}))
	if !stillFails {
		return analysis.ControlVerdict{Excuse: fmt.Sprintf("the stalls merely use up the test's own limit of %v", limit)}
	}
	return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{fmt.Sprintf("the test's limit of %v leaves too little room: the test passes with a longer one", limit)}}
}

// isCuredByWaiting reports whether the test passes if it outwaits the stalls, at its last point or in a sleep.
func isCuredByWaiting(a *analysis.FailureAnalysis, stalls []wire.AppliedStall) bool {
	if a.Failing.Sync == nil || stallsOnlyTest(stalls) {
		return false
	}
	wait := runquery.Rounded(a.Schedule.TotalDelay() + planning.ShortDelay)
	patient := []races.Schedule{a.Paused(a.Schedule, wait)}
	latest := a.Failing.Sync.Latest
	for i, visit := range slices.Backward(latest) {
		// A wait at any other point may keep the test from causing the race at all.
		if i == len(latest)-1 || visit.Verb == wire.SyncSleep {
			patient = append(patient, a.Schedule.WithFault(engine.Fault{Point: visit.Point().String(), Delay: wait}))
		}
	}
	for _, s := range patient {
		result := a.Run(s)
		keepsStalls := len(a.Schedule.Unapplied(result)) == 0
		if keepsStalls && a.GetsFurther(a.TestIn(result)) {
			return true
		}
	}
	return false
}

const missesDeadline = "the test polls, and the stalls merely use up its own deadline"

// oversleeps reports whether the test fails after a sleep, and only if that sleep takes several times its length. A loop
// that polls until a deadline then ends without a last look.
func oversleeps(a *analysis.FailureAnalysis, stalls []wire.AppliedStall) bool {
	const factor = 3
	stall := stalls[len(stalls)-1]
	if !stall.OnTest || stall.Verb != wire.SyncSleep {
		return false
	}
	sleep := max(a.Failing.End-stall.At-stall.Delay, planning.BriefStall)
	return !a.Fails(a.Schedule.WithDelays(func(d time.Duration) time.Duration { return min(d, factor*sleep) }))
}

// pollsLonger reports whether a test has failed in a loop with a sleep that it leaves much sooner in a surveyed run. Such
// a loop has a limit without a timer.
func pollsLonger(failing, passing *suite.TestRun) bool {
	return failing.Sync != nil && passing.Sync != nil && slices.ContainsFunc(failing.Sync.Latest, func(v wire.SyncVisit) bool {
		return v.Verb == wire.SyncSleep && v.N > visitsOf(v.Name, passing)+1
	})
}

// visitsOf counts the points with a name in a surveyed test.
func visitsOf(name string, test *suite.TestRun) (count int) {
	for _, p := range test.Sync.Places {
		if p.Name == name {
			count += p.Count
		}
	}
	return count
}

func stallsOnlyTest(stalls []wire.AppliedStall) bool {
	return !slices.ContainsFunc(stalls, func(s wire.AppliedStall) bool { return !s.OnTest || s.Verb == wire.SyncStart })
}
