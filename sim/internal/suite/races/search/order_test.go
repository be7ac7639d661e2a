package search

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestARoundEndsOneDayAndSparesTheSubtestsOfAParent(t *testing.T) {
	subtest := racestest.ReadingTest("TestA/sub", racestest.ReadingAt("sub_test.go", 1, 0))
	subtest.Parents = []string{"TestA"}
	s := searchAfter(racestest.ReadingTest("TestA", racestest.ReadingAt("a_test.go", 1, 0)), subtest, racestest.ReadingTest("TestB", racestest.ReadingAt("b_test.go", 1, 0)))
	dealt := 0
	for range 2 * planning.ChanceInterval {
		r := s.rounds.next()
		days := 0
		for _, faults := range r.Plan.Faults {
			if point, _ := wire.ParseClockPoint(faults[0].Point); point.Event == wire.DayEnds {
				days++
			}
		}
		hasBoth := len(r.Plan.Faults["TestA"]) > 0 && len(r.Plan.Faults[subtest.Name]) > 0
		if days > 1 || hasBoth {
			t.Errorf("round %d has the faults %v", r.Number, r.Plan.Faults)
		}
		dealt += len(r.Plan.Faults)
	}
	racestest.ExpectEqual(t, "trials", dealt, s.Trials[races.OfClock].Planned)
	racestest.ExpectEqual(t, "rounds left", s.rounds.left(), 0)
}

func searchAfter(reference ...*suite.TestRun) *suiteSearch {
	s := newSearch(&suite.BuiltSuite{}, Options{})
	s.chooseTests(&suite.SuiteResult{Tests: reference})
	return s
}

func TestRoundsLeaveOutWhatCannotVaryAndRationCostlyTests(t *testing.T) {
	costly := racestest.SurveyedTest("TestCostly", racestest.LockPlace("own", true))
	costly.Sync.Points = 10 * planning.PointsPerRound
	s := searchAfter(racestest.SurveyedTest("TestCheap", racestest.LockPlace("own", true)), racestest.SurveyedTest("TestSerial"), costly)
	racestest.ExpectEqual(t, "unvaried tests", s.Unvaried, []string{"TestSerial"})
	runs := map[string]int{}
	for range 100 {
		for _, name := range s.rounds.next().Plan.Tests {
			runs[name]++
		}
	}
	if runs["TestSerial"] > 0 || runs["TestCheap"] < 90 || runs["TestCostly"] < 9 || runs["TestCostly"] > 15 {
		t.Errorf("runs in 100 rounds: %v", runs)
	}
}

func TestStallsHaveAQuarterOfTheRoundsBesideRequests(t *testing.T) {
	test := racestest.SurveyedTest("TestA", racestest.LockPlace("own", true))
	for kind := range 100 {
		point := engine.Point{Process: wire.ActorController, Verb: "create", Kind: string(rune('A' + kind)), N: 1}
		test.Operations = append(test.Operations, operationAt(point))
	}
	s := searchAfter(test, racestest.SurveyedTest("TestB", racestest.LockPlace("own", true)))
	var stalled []int
	for range 32 {
		r := s.rounds.next()
		if r.Plan.Stalls != nil {
			stalled = append(stalled, r.Number)
		}
	}
	racestest.ExpectEqual(t, "rounds with stalls", stalled, []int{5, 9, 13, 17, 21, 25, 29})
}

// readingAndWritingTest has faults of every kind: three watches, twenty writes, a lock and two readings of the clock.
func readingAndWritingTest(name string) *suite.TestRun {
	test := racestest.SurveyedTest(name, racestest.LockPlace("own", true))
	test.Sync.Readings = []wire.SurveyedReading{racestest.ReadingAt("a_test.go", 1, 0), racestest.ReadingAt("b_test.go", 1, time.Second)}
	for kind := range 23 {
		point := engine.Point{Process: wire.ActorController, Verb: "create", Kind: string(rune('A' + kind)), N: 1}
		if kind < 3 {
			point.Verb = engine.VerbDeliver
		}
		test.Operations = append(test.Operations, operationAt(point))
	}
	return test
}

// operationAt returns an event, or a controller's write that changes an object.
func operationAt(point engine.Point) *suite.Operation {
	o := &suite.Operation{Point: point, Object: engine.Ref{Kind: point.Kind}, Origin: &wire.Origin{Actor: wire.ActorController}}
	if o.IsWrite() {
		o.Changes = []engine.Change{{Ref: o.Object}}
	}
	return o
}

func kindsOfRounds(s *suiteSearch, count int) (all []races.KindName) {
	for range count {
		all = append(all, s.rounds.next().Kind)
	}
	return all
}

func TestOneTestGetsTheBroadTrialsOfEveryKindFirst(t *testing.T) {
	s := searchAfter(readingAndWritingTest("TestA"))
	narrow := s.Trials[races.OfRequests].Planned - 4 // one trial slows the controller, and three make a cache stale
	var dealt []races.KindName
	for len(s.rounds.kindsThat(planning.Planner.HasBroadTrials)) > 0 {
		dealt = append(dealt, s.rounds.next().Kind)
	}
	racestest.ExpectEqual(t, "narrow trials of requests that are left", s.rounds.requests.RoundsLeft(), narrow)
	racestest.ExpectEqual(t, "first kind", dealt[0], races.OfRequests)
	racestest.ExpectEqual(t, "stalls have had a round", slices.Contains(dealt, races.OfStalls), true)
	racestest.ExpectEqual(t, "the clock has had a round", slices.Contains(dealt, races.OfClock), true)
}

func TestSeveralTestsBeginWithTheBroadTrialsOfRequests(t *testing.T) {
	s := searchAfter(readingAndWritingTest("TestA"), readingAndWritingTest("TestB"))
	// Both tests have a slow controller, and they share the three stale caches.
	racestest.ExpectEqual(t, "first kinds", slices.Compact(kindsOfRounds(s, 3)), []races.KindName{races.OfRequests})
	racestest.ExpectEqual(t, "broad trials are left", s.rounds.requests.HasBroadTrials(), false)
	racestest.ExpectEqual(t, "stalls follow soon", slices.Contains(kindsOfRounds(s, 4), races.OfStalls), true)
}

func TestASubtestThatOnlyAFaultStartsRunsAndCounts(t *testing.T) {
	s := searchAfter(racestest.SurveyedTest("TestA", racestest.LockPlace("own", true)), racestest.SurveyedTest("TestSerial"))
	racestest.ExpectEqual(t, "tests of a round", s.rounds.next().Plan.Tests, []string{"TestA", "TestA" + wire.WithSubtests})
	for parent, want := range map[string]bool{"TestA": true, "TestSerial": false} {
		late := racestest.SurveyedTest(parent + "/late")
		late.Parents = []string{parent}
		racestest.ExpectEqual(t, "a failure of "+late.Name+" counts", s.dependsOnParent(late), want)
	}
}
