package races

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

func (s Schedule) hasStalls() bool { return slices.ContainsFunc(s.Faults(), suite.IsStall) }

// hasOnlyStalls is false for a schedule that needs a late or failed request too, which the control runs for requests judge.
func (s Schedule) hasOnlyStalls() bool {
	return s.hasStalls() && holdsForAll(s.Faults(), suite.IsStall)
}

// stalls returns those of all tests in the smallest failing run.
func (a *analysis) stalls() (all []wire.AppliedStall) {
	for _, t := range a.result.Tests {
		all = append(all, t.Stalls...)
	}
	return all
}

// surveyed runs a schedule, and has each test report how its goroutines have synchronized.
func (a *analysis) surveyed(s Schedule) *suite.SuiteResult {
	return a.runChanged(s, func(c *suite.Invocation) { c.Plan.SurveysStalls = true })
}

// judgeStalls says whose race a failure is whose schedule has stalls.
func judgeStalls(a *analysis) verdict {
	passing := a.testIn(a.surveyed(a.schedule.withoutFaults()))
	limit := expiredLimit(a.failing, passing)
	if limit.Length > 0 {
		patient := withLongerLimit(a, limit)
		if a.getsFurther(patient) {
			return judgeTightLimit(a, limit.Length)
		}
	}
	disturbed, isDisturbed := a.controlParallel()
	if isDisturbed {
		return disturbed
	}
	stalls := a.stalls()
	if len(stalls) == 0 {
		return verdict{class: Undecided, evidence: []string{"it fails although no goroutine has come to the point of a stall"}}
	}
	if w := rejectedWrite(a.failing); w != nil && rejectedWrite(passing) == nil {
		return a.blameTest(w, passing, rejectsOwnWrite)
	}
	var over time.Duration
	for _, s := range stalls {
		over = max(over, s.At+s.Delay)
	}
	if limit.Length == 0 && a.failing.End < over {
		if pollsLonger(a.failing, passing) {
			return verdict{excuse: missesDeadline}
		}
		isCured := isCuredByWaiting(a, stalls)
		if isCured {
			return verdict{class: TestRace, evidence: []string{"the test goes on while the goroutine is still late, and passes if it waits for that goroutine"}}
		}
	}
	missesOwnDeadline := oversleeps(a, stalls)
	if missesOwnDeadline {
		return verdict{excuse: missesDeadline}
	}
	if limit.Length == 0 {
		overlap, needsOverlap := judgeOverlap(a, passing)
		if needsOverlap {
			return overlap
		}
	}
	v := judgeLastingStall(a, stalls, over, limit.Length)
	if v.class != Undecided {
		return v
	}
	if f := a.failing.Failure; f.IsCrash || f.Deadlock != nil { // the code may have to survive any order of calls
		return v
	}
	if limit.Length > 0 && !stallsOnlyTest(stalls) { // the test times out, as it would if the code had lost a wake-up
		return v
	}
	if a.failing.End >= over {
		isCured := isCuredByWaiting(a, stalls)
		if isCured {
			return verdict{class: TestRace, evidence: []string{"the test passes if it gives the late goroutine the time to catch up"}}
		}
	}
	evidence := evidenceOfTestRace(a, stalls, passing)
	if evidence != "" {
		return verdict{class: TestRace, evidence: []string{evidence}}
	}
	return v
}

// withLongerLimit runs the smallest schedule with a test that waits longer, by more than the stalls take.
func withLongerLimit(a *analysis, limit wire.TimerUse) *suite.TestRun {
	extensions := map[string]time.Duration{limit.Place: limit.Length + 2*a.schedule.totalDelay()}
	return a.testIn(a.runChanged(a.schedule, func(c *suite.Invocation) {
		c.Plan.Stalls[a.failing.Name] = wire.StallPlan{Extensions: extensions}
	}))
}

// judgeTightLimit judges a test that merely runs out of time. Any test does that on a machine that is slow enough, so it is
// a finding only if stalls of a tenth of the limit suffice.
func judgeTightLimit(a *analysis, limit time.Duration) verdict {
	factor := min(float64(limit/10)/float64(a.schedule.totalDelay()), 1)
	stillFails := a.adoptIfFails(a.schedule.withDelays(func(d time.Duration) time.Duration {
		return time.Duration(float64(d) * factor).Truncate(time.Millisecond)
	}))
	if !stillFails {
		return verdict{excuse: fmt.Sprintf("the stalls merely use up the test's own limit of %v", limit)}
	}
	return verdict{class: TestRace, evidence: []string{fmt.Sprintf("the test's limit of %v leaves too little room: the test passes with a longer one", limit)}}
}

// isCuredByWaiting reports whether the test passes if it outwaits the stalls, at its last point or in a sleep.
func isCuredByWaiting(a *analysis, stalls []wire.AppliedStall) bool {
	if a.failing.Sync == nil || stallsOnlyTest(stalls) {
		return false
	}
	wait := rounded(a.schedule.totalDelay() + shortDelay)
	patient := []Schedule{a.paused(a.schedule, wait)}
	latest := a.failing.Sync.Latest
	for i, visit := range slices.Backward(latest) {
		// A wait at any other point may keep the test from causing the race at all.
		if i == len(latest)-1 || visit.Verb == wire.SyncSleep {
			patient = append(patient, a.schedule.with(engine.Fault{Point: visit.Point().String(), Delay: wait}))
		}
	}
	for _, s := range patient {
		result := a.run(s)
		keepsStalls := len(a.schedule.Unapplied(result)) == 0
		if keepsStalls && a.getsFurther(a.testIn(result)) {
			return true
		}
	}
	return false
}

const missesDeadline = "the test polls, and the stalls merely use up its own deadline"

// oversleeps reports whether the test fails after a sleep, and only if that sleep takes several times its length. A loop
// that polls until a deadline then ends without a last look.
func oversleeps(a *analysis, stalls []wire.AppliedStall) bool {
	const factor = 3
	stall := stalls[len(stalls)-1]
	if !stall.OnTest || stall.Verb != wire.SyncSleep {
		return false
	}
	sleep := max(a.failing.End-stall.At-stall.Delay, briefStall)
	return !a.fails(a.schedule.withDelays(func(d time.Duration) time.Duration { return min(d, factor*sleep) }))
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
func judgeLastingStall(a *analysis, stalls []wire.AppliedStall, over, limit time.Duration) verdict {
	var evidence []string
	if limit > 0 && a.failing.End > over {
		evidence = append(evidence, fmt.Sprintf("the test times out after %v, and also fails with a longer time limit", limit))
		if len(a.failing.Operations) > 0 {
			resynced := a.resynced(a.schedule, (over+a.failing.End)/2)
			if a.getsFurther(resynced) && !stallsOnlyTest(stalls) {
				return verdict{class: ControllerBug, evidence: append(evidence, "the test passes if every key is enqueued again, so nothing makes the controller look again")}
			}
		}
	}
	isInTests := func(s wire.AppliedStall) bool { return !inCodeUnderTest(s.Stack) }
	isBetweenWorkers := func(s wire.AppliedStall) bool {
		return s.Overtaker != nil && !s.OnTest && !s.Overtaker.OnTest && inCodeUnderTest(s.Stack) && inCodeUnderTest(s.Overtaker.Stack)
	}
	switch {
	case stallsOnlyTest(stalls) && holdsForAll(stalls, isInTests):
		return verdict{class: TestRace, evidence: append(evidence, "only the test is late: it relies on being faster than a goroutine or a timer")}
	case holdsForAll(stalls, isBetweenWorkers) && a.failing.End >= over:
		return verdict{class: ControllerBug, evidence: append(evidence, "two goroutines of the code under test only change their order, and the test fails when both have gone on")}
	}
	if evidence == nil {
		evidence = []string{"the test passes without the stall, and no run shows that waiting would cure it"}
	}
	return verdict{class: Undecided, evidence: evidence}
}

// inCodeUnderTest reports whether the innermost line of a stack in the user's module is outside the test files.
func inCodeUnderTest(stack []wire.StackLine) bool {
	return len(stack) > 0 && !stack[0].InTestFile()
}

func holdsForAll[T any](all []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(all, func(one T) bool { return !holds(one) })
}

// otherOrders is how many other orders of goroutines a test gets that fails in the usual one.
const otherOrders = 6

// controlOrders judges a test without requests that fails alone and without any fault. Stock Go runs its goroutines in other
// orders, so the test may well pass there.
func controlOrders(a *analysis) verdict {
	for n := uint64(1); n <= otherOrders; n++ {
		other := Schedule{Seed: a.schedule.Seed + n, Goroutines: n, Entries: a.schedule.Entries}
		test := a.testIn(a.run(other))
		if a.getsFurther(test) {
			return verdict{class: Undecided, evidence: []string{"it needs no delay, and passes with another order of goroutines, selects and maps"}}
		}
	}
	return verdict{excuse: "it fails whatever the timing"}
}
