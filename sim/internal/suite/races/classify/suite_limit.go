package classify

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A suite may limit its total time, for example with a context that its set-up gives a deadline. Each delay of a search stays
// small beside the limits of one test, but the delays of several tests add up, and may exceed that total.

const (
	// shortestSuiteLimit is the least time that a limit must leave for the tests. A test that must beat a shorter timer has a race.
	shortestSuiteLimit = time.Second
	// A limit fails the suite after every longer pause, whereas a ticker or the order of a map does so only by chance. So there are
	// checkedPauses of them, and phaseShift lets each end at another moment of a ticker with a round period.
	checkedPauses = 5
	phaseShift    = 1370 * time.Millisecond
)

// UsesUpSuiteLimit is the excuse for a failure that needs only the time that the faults take.
const UsesUpSuiteLimit = "the suite also fails without faults if it merely waits as long after its set-up, so the search has used up a time limit of the whole suite"

// ExceedsSuiteLimit reports whether the suite fails without any fault if it pauses before its first test for as long as the
// faults have held it up, and also after longer pauses.
func ExceedsSuiteLimit(a *analysis.FailureAnalysis) bool {
	if a.Schedule.TotalDelay() == 0 {
		return false
	}
	reference := a.Reference()
	passing := a.TestIn(reference)
	first := firstInnermostTest(reference, passing)
	if first == nil || passing.State != wire.Passed {
		return false
	}
	failsAfter := func(pause time.Duration) bool {
		paused := a.RunChanged(a.Plain(a.Schedule), func(c *suite.Invocation) {
			c.Plan.Stalls = map[string]wire.StallPlan{first.Name: {Pause: pause}}
		})
		failsAnew := func(t *suite.TestRun) bool { return t.Failure != nil && !runquery.FailsIn(reference, t.Name) }
		return paused.HasVerdict() && slices.ContainsFunc(paused.Tests, failsAnew)
	}
	lost := lostTime(a, passing)
	for i := range checkedPauses {
		if !failsAfter(lost + time.Duration(i)*phaseShift) {
			return false
		}
	}
	spare := shortestSuiteLimit - (passing.End - first.Start)
	return spare <= 0 || !failsAfter(spare)
}

// lostTime estimates for how long the faults have held up the failing test. A delay in an earlier test may cost a whole interval
// of a poll, so the start of the failing test counts too.
func lostTime(a *analysis.FailureAnalysis, passing *suite.TestRun) time.Duration {
	own := races.Schedule{Entries: []races.FaultedTest{a.Schedule.Last()}}
	lateStart := a.Failing.Start - passing.Start
	return max(a.Schedule.TotalDelay(), lateStart+own.TotalDelay())
}

// firstInnermostTest returns the test that follows the set-up, or nil. A Go test with subtests is their set-up, unless it is the
// suspect.
func firstInnermostTest(r *suite.SuiteResult, suspect *suite.TestRun) *suite.TestRun {
	for _, test := range runquery.TestsThatRan(r) {
		isSubtest := func(other *suite.TestRun) bool { return slices.Contains(other.Parents, test.Name) }
		if test == suspect || !slices.ContainsFunc(r.Tests, isSubtest) {
			return test
		}
	}
	return nil
}

func judgeSuiteLimit(a *analysis.FailureAnalysis) (analysis.ControlVerdict, bool) {
	return analysis.ControlVerdict{Excuse: UsesUpSuiteLimit, EndsRight: true}, ExceedsSuiteLimit(a)
}
