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

// judgeStalls says whose race a failure is whose schedule has stalls.
func judgeStalls(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	passing := a.TestIn(a.Surveyed(a.Schedule.WithoutFaults()))
	limit := expiredLimit(a.Failing, passing)
	if limit.Length > 0 {
		patient := withLongerLimit(a, limit)
		if a.GetsFurther(patient) {
			return judgeTightLimit(a, limit.Length)
		}
	}
	disturbed, isDisturbed := a.ControlParallel()
	if isDisturbed {
		return disturbed
	}
	stalls := a.Stalls()
	if len(stalls) == 0 {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"it fails although no goroutine has come to the point of a stall"}}
	}
	if w := runquery.RejectedWrite(a.Failing); w != nil && runquery.RejectedWrite(passing) == nil {
		return a.BlameTest(w, passing, analysis.RejectsOwnWrite)
	}
	var over time.Duration
	for _, s := range stalls {
		over = max(over, s.At+s.Delay)
	}
	if limit.Length == 0 && a.Failing.End < over {
		if pollsLonger(a.Failing, passing) {
			return analysis.ControlVerdict{Excuse: missesDeadline}
		}
		if runquery.HoldsForAll(stalls, isOfTestsSetUp) {
			return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{"the set-up does not wait for its goroutine, and the test fails before that goroutine has begun"}}
		}
		isCured := isCuredByWaiting(a, stalls)
		if isCured {
			return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{"the test goes on while the goroutine is still late, and passes if it waits for that goroutine"}}
		}
	}
	missesOwnDeadline := oversleeps(a, stalls)
	if missesOwnDeadline {
		return analysis.ControlVerdict{Excuse: missesDeadline}
	}
	if limit.Length == 0 {
		overlap, needsOverlap := judgeOverlap(a, passing)
		if needsOverlap {
			return overlap
		}
	}
	v := judgeLastingStall(a, stalls, over, limit.Length)
	if v.Class != races.Undecided {
		return v
	}
	if f := a.Failing.Failure; f.IsCrash || f.Deadlock != nil { // the code may have to survive any order of calls
		return v
	}
	if limit.Length > 0 && !stallsOnlyTest(stalls) { // the test times out, as it would if the code had lost a wake-up
		return v
	}
	if a.Failing.End >= over {
		isCured := isCuredByWaiting(a, stalls)
		if isCured {
			return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{"the test passes if it gives the late goroutine the time to catch up"}}
		}
	}
	evidence := evidenceOfTestRace(a, stalls, passing)
	if evidence != "" {
		return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{evidence}}
	}
	return v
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

// judgeLastingStall judges a failure that waiting does not cure. over is the end of the last stall, and limit is the
// length of the expiredLimit.
func judgeLastingStall(a *analysis.FailureAnalysis, stalls []wire.AppliedStall, over, limit time.Duration) analysis.ControlVerdict {
	var evidence []string
	if limit > 0 && a.Failing.End > over {
		timesOut := fmt.Sprintf("the test times out after %v, and also fails with a longer time limit", limit)
		evidence = append(evidence, timesOut)
		if len(a.Failing.Operations) > 0 {
			resynced := a.Resynced(a.Schedule, (over+a.Failing.End)/2, wire.ResyncControllerRuntime)
			if a.GetsFurther(resynced) && !stallsOnlyTest(stalls) {
				return analysis.BlameLostWakeUp(timesOut)
			}
		}
	}
	isInTests := func(s wire.AppliedStall) bool { return !runquery.InCodeUnderTest(s.Stack) }
	isBetweenWorkers := func(s wire.AppliedStall) bool {
		return s.Overtaker != nil && !s.OnTest && !s.Overtaker.OnTest && runquery.InCodeUnderTest(s.Stack) && runquery.InCodeUnderTest(s.Overtaker.Stack)
	}
	switch {
	case stallsOnlyTest(stalls) && runquery.HoldsForAll(stalls, isInTests):
		return analysis.ControlVerdict{Class: races.TestRace, Evidence: append(evidence, "only the test is late: it relies on being faster than a goroutine or a timer")}
	case runquery.HoldsForAll(stalls, isBetweenWorkers) && a.Failing.End >= over:
		return analysis.ControlVerdict{Class: races.ControllerBug, IsOfState: true, Evidence: append(evidence, "two goroutines of the code under test only change their order, and the test fails when both have gone on")}
	}
	if evidence == nil {
		evidence = []string{"the test passes without the stall, and no run shows that waiting would cure it"}
	}
	return analysis.ControlVerdict{Class: races.Undecided, Evidence: evidence}
}
