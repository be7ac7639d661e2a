package replay

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// Run says whether the saved race itself is still there, which a comparison of two revisions needs. A saved finding demands more,
// because a fix that does not work may move the assertion into another file or test, or change the class. It fails for every
// failure of its replay that a search would report.

// noteUnexcused keeps a failure that is not recognized as the saved race, unless the control runs excuse it.
func (r *Replayed) noteUnexcused(a *analysis.FailureAnalysis) {
	v := classify.Decide(a, classify.Reviewed).ControlVerdict
	if v.Excuse != "" || a.IsCutShort {
		return
	}
	race := cause.RaceOf(a, v)
	race.Schedule = a.Schedule
	r.unexcused = append(r.unexcused, race)
}

// noteOtherTests is noteUnexcused for the first test that fails in the run of a schedule, if that is not the schedule's last test.
// The schedule of an unfinished race has all tests of a round, which may fail for races of their own.
func (r *Replayed) noteOtherTests(t *loop.T, runner *analysis.SuiteRunner, s races.Schedule, result *suite.SuiteResult) {
	failing := slices.IndexFunc(s.Entries, func(e races.FaultedTest) bool { return runquery.FailsIn(result, e.Name) })
	isOtherTest := failing >= 0 && s.Entries[failing].Name != s.Last().Name
	if !isOtherTest || r.Race.IsUnfinished || r.Race.IsOutsideTests {
		return
	}
	name := s.Entries[failing].Name
	subtests := slices.DeleteFunc(slices.Clone(s.Entries[failing+1:]), func(e races.FaultedTest) bool {
		test := result.Test(e.Name)
		return test == nil || !test.IsWithin(name)
	})
	untilFailure := s.WithEntries(s.Entries[:failing], subtests, s.Entries[failing:failing+1])
	r.noteUnexcused(analysis.OfSchedule(t, runner, untilFailure, result))
}

// CountingAnyFailure turns a replay that has not shown the saved race into a failure if any of its runs has had another failure
// without an excuse. isAccepted reports whether the user has accepted that other race.
func (r Replayed) CountingAnyFailure(isAccepted func(*races.Race) bool) Replayed {
	hasFailed := r.Failure != nil
	i := slices.IndexFunc(r.unexcused, func(other *races.Race) bool { return !isAccepted(other) })
	if hasFailed || i < 0 {
		return r
	}
	other := r.unexcused[i]
	race := *r.Race
	race.Test = other.Test
	if race.Class == races.TestRace || other.Class == races.ControllerBug { // the saved class must not let a bug pass --fail-on
		race.Class = other.Class
	}
	r.Race = &race
	r.Other = nil
	r.Failed++
	return r.failing(similar.FailsNearby, other.Schedule, &other.Failure)
}
