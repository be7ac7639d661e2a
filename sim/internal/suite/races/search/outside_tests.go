package search

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/clock"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file judges the rounds that fail in the set-up, in the clean-up, or only by their exit code. No control run can say whose
// race such a failure is, so it leaves the search without a verdict, unless the search itself has caused it.

// The excuses that need no race.
const (
	followsFailedTest = "it has followed the failure of a test"
	needsAllTests     = "its schedule has run only some of the tests"
	isNotSearched     = "the set-up and the clean-up of a suite are not searched"
)

// wholeSuite stands for the test in the entry of a process that fails only by its exit code.
var wholeSuite = wire.Test{Kind: wire.SuiteNode, Name: "the test binary"}

// examineOutsideTests accounts for what has failed outside the tests of a round. failedSetUps holds the parts of the set-up and
// of the clean-up that have failed in the round, and pass without faults.
func examineOutsideTests(t *loop.T, s *suiteSearch, of planning.SearchRound, r *suite.SuiteResult, failedSetUps []*suite.TestRun) {
	failed := slices.DeleteFunc(runquery.TestsThatRan(r), func(test *suite.TestRun) bool { return test.Failure == nil })
	hasSuspect := slices.ContainsFunc(failed, func(test *suite.TestRun) bool { return s.rounds.IsSearched(test.Name) || s.dependsOnParent(test) })
	hasFailedPredecessor := slices.ContainsFunc(failed, func(test *suite.TestRun) bool { return !s.isInReference[test.Name] })
	for _, setUp := range failedSetUps {
		switch {
		case hasSuspect || hasFailedPredecessor:
			s.Excused = races.WithFailed(s.Excused, races.FailedOf(setUp, followsFailedTest))
		case s.options.Goal != nil:
			s.Excused = races.WithFailed(s.Excused, races.FailedOf(setUp, isNotSearched))
		default:
			settleOutsideTests(t, s, of, r, races.FailedOf(setUp, ""))
		}
	}
	isExplained := hasSuspect || len(failedSetUps) > 0 || len(s.Broken) > 0
	if isExplained || s.options.Goal != nil {
		return
	}
	if exit := symptom.ExitOutsideTests(r, s.Suite.Module, ""); exit != nil {
		settleOutsideTests(t, s, of, r, races.Failed{Test: wholeSuite, Failure: *exit})
	}
}

// settleOutsideTests repeats a round to get the output of its failure f, and enters that failure with or without an excuse.
func settleOutsideTests(t *loop.T, s *suiteSearch, of planning.SearchRound, r *suite.SuiteResult, f races.Failed) {
	site := races.SiteOf(f.Test, &f.Failure)
	isNarrowed := of.Plan.Tests != nil
	isAtSite := func(known races.Failed) bool { return races.SiteOf(known.Test, &known.Failure) == site }
	lacksTests := func(known races.Failed) bool { return isAtSite(known) && known.Reason == needsAllTests }
	hasExcuse := isNarrowed && slices.ContainsFunc(s.Excused, lacksTests)
	if hasExcuse || slices.ContainsFunc(s.OutsideTests, isAtSite) {
		return
	}
	schedule := scheduleOfRound(s, of, r)
	a := analyseOutsideTests(t, s, schedule)
	repeats := a.Failing.Failure != nil
	passesAgain := a.Failing.State == wire.Passed && a.Result.Passed()
	if repeats && f.Test == wholeSuite {
		f.Failure = *a.Failing.Failure
	}
	excuse := ""
	switch {
	case passesAgain && r.Shortcuts != nil:
		f.Reason = analysis.ExcuseForShortcuts(r.Shortcuts)
	case repeats && isNarrowed && a.FailsAgain(a.TestIn(a.Reference())):
		f.Reason = needsAllTests
	case repeats:
		excuse = excuseForLostTime(a)
	}
	if f.Reason != "" {
		s.Excused = races.WithFailed(s.Excused, f)
		return
	}
	last := a.Failing.Test
	last.Name = schedule.Last().Name // a run that the end of the search has prevented has no tests
	f.Race = unfinishedRace(s, last, &f.Failure, schedule)
	f.Race.IsOutsideTests = true
	f.Race.First = of.Number
	f.Race.ID = ids.OfMistake("suite outside the tests", s.Suite.Package(), site+excuse)
	if excuse != "" {
		f.Reason = excuse
		s.Excused = races.WithFailed(s.Excused, f)
		return
	}
	f.Reason = describeOutsideTests(of, f)
	if passesAgain {
		f.Reason += ", but not when that schedule is repeated"
	}
	s.OutsideTests = append(s.OutsideTests, f)
	denyVerdict(s, "%s", f.Reason)
}

func describeOutsideTests(of planning.SearchRound, f races.Failed) string {
	switch {
	case f.Test != wholeSuite:
		return fmt.Sprintf("in schedule %d, %q fails at %s, outside the tests", of.Number, f.Test.Name, races.SiteOf(f.Test, &f.Failure))
	case f.Failure.Place.File != "":
		return fmt.Sprintf("in schedule %d, the code at %s ends the process outside the tests", of.Number, f.Failure.Place)
	}
	return fmt.Sprintf("schedule %d fails outside the tests", of.Number)
}

// scheduleOfRound returns the schedule that repeats r, the run of a round. If the set-up has failed before any test, the schedule
// has the first searched test.
func scheduleOfRound(s *suiteSearch, of planning.SearchRound, r *suite.SuiteResult) races.Schedule {
	schedule := races.Schedule{Seed: of.Seed, Goroutines: of.Plan.Goroutines, Entries: runquery.EntriesFor(runquery.TestsThatRan(r), r)}
	if len(schedule.Entries) > 0 {
		return schedule
	}
	first := s.rounds.Tests[0]
	for _, name := range slices.Concat(first.Parents, []string{first.Name}) {
		schedule.Entries = append(schedule.Entries, races.FaultedTest{Name: name})
	}
	return schedule
}

// analyseOutsideTests runs a schedule, and returns an analysis in which a failure outside the tests is that of the last test.
func analyseOutsideTests(t *loop.T, s *suiteSearch, schedule races.Schedule) *analysis.FailureAnalysis {
	runner := s.runner.Through(func(run suite.CaseRunner) suite.CaseRunner { return symptom.SeekingOutsideFailure(run, s.Suite.Module) })
	seen := &analysis.SeenFailure{Test: &suite.TestRun{Test: wire.Test{Name: schedule.Last().Name}}}
	a := analysis.New(t, runner, s.knowledge, seen)
	a.Adopt(schedule)
	seen.Test = a.Failing
	return a
}

// excuseForLostTime returns an excuse if a failure needs only the time that the faults take or skip, and otherwise "".
func excuseForLostTime(a *analysis.FailureAnalysis) string {
	if clock.MindsOnlyTheJump(a) {
		return "it fails even if no second or day ends during a test, so it minds only that the search sets the clock ahead"
	}
	if classify.ExceedsSuiteLimit(a) {
		return classify.UsesUpSuiteLimit
	}
	return ""
}

// finishOutsideTests removes the faults that a failure outside the tests does not need. All tests stay, because a clean-up may
// demand that each of them has run.
func finishOutsideTests(t *loop.T, s *suiteSearch, unfinished *races.Race) {
	a := analyseOutsideTests(t, s, unfinished.Schedule)
	if a.Failing.Failure == nil {
		return
	}
	if excuse := excuseForLostTime(a); excuse != "" {
		s.Excused = append(s.Excused, races.Failed{Test: wholeSuite, Failure: *a.Failing.Failure, Reason: excuse})
		return
	}
	faults.Fewest(a.Schedule.PlacedFaults(), func(some []races.PlacedFault) bool { return a.AdoptIfFails(a.Schedule.WithOnly(some)) })
	race := *unfinished
	race.IsUnfinished = false
	race.SearchSeed = 0
	race.Schedule = a.Schedule
	for _, test := range a.Result.Tests {
		for _, kind := range kinds.All {
			race.Trigger = append(race.Trigger, kind.Describe(test, false)...)
		}
	}
	race.Evidence = []string{"every test passes, so no control run can say whose race this is"}
	race.SetFailure(a.Failing.Failure)
	s.Races = append(s.Races, &race)
}
