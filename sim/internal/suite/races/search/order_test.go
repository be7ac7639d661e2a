package search

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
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
	s.chooseSubjects(&suite.SuiteResult{Tests: reference})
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
		test.Operations = append(test.Operations, &suite.Operation{Point: point, Origin: &wire.Origin{Actor: wire.ActorController}})
	}
	s := searchAfter(test)
	var stalled []int
	for range 32 {
		r := s.rounds.next()
		if r.Plan.Stalls != nil {
			stalled = append(stalled, r.Number)
		}
	}
	racestest.ExpectEqual(t, "rounds with stalls", stalled, []int{17, 21, 25, 29})
}
