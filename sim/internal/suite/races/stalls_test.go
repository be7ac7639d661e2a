package races

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// surveyedTest returns a Go test of a reference run.
func surveyedTest(name string, places ...wire.SurveyedPlace) *suite.TestRun {
	return &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: name}, State: wire.Passed, Sync: &wire.SyncSummary{Places: places}}
}

// lockPlace returns a place that a goroutine other than the test's has visited once.
func lockPlace(name string, isOwn bool, contended ...int) wire.SurveyedPlace {
	p := wire.SyncPlace{Verb: wire.SyncLock, Name: name, Site: wire.StackLine{File: name}, IsOwn: isOwn}
	if isOwn {
		p.Stack = []wire.StackLine{p.Site}
	}
	return wire.SurveyedPlace{SyncPlace: p, Count: 1, Visits: []int{1}, Contended: contended}
}

func searchAfter(reference ...*suite.TestRun) *search {
	s := newSearch(&BuiltSuite{}, Options{})
	s.chooseSubjects(&suite.SuiteResult{Tests: reference})
	return s
}

func TestStallsStayBelowTheTestsLimits(t *testing.T) {
	const ms = time.Millisecond
	resync := wire.TimerUse{Length: time.Second, Repeats: true}
	for name, c := range map[string]struct {
		timers []wire.TimerUse
		want   []time.Duration
	}{
		"no timer":                 {nil, []time.Duration{usualDelay}},
		"a limit":                  {[]wire.TimerUse{{Length: 100 * ms, ByTest: true}}, []time.Duration{30 * ms}},
		"a limit of a goroutine":   {[]wire.TimerUse{{Length: 100 * ms, InTestFile: true}}, []time.Duration{30 * ms}},
		"a polling interval":       {[]wire.TimerUse{{Length: 10 * ms, ByTest: true, FiredAt: ms}}, []time.Duration{usualDelay}},
		"a resync within the room": {[]wire.TimerUse{resync, {Length: 30 * time.Second, ByTest: true}}, []time.Duration{usualDelay, 1100 * ms}},
		"a resync beyond the room": {[]wire.TimerUse{resync, {Length: 1500 * ms, ByTest: true}}, []time.Duration{usualDelay}},
	} {
		test := surveyedTest("TestA")
		test.Sync.Timers = c.timers
		l := stallLimitsOf(test, &suite.SuiteResult{})
		expectEqual(t, name, append([]time.Duration{l.long}, l.outlasting...), c.want)
	}
}

func TestContendedPlacesOfTheUserComeFirst(t *testing.T) {
	s := searchAfter(surveyedTest("TestA", lockPlace("library", false), lockPlace("own", true), lockPlace("contended", true, 1)))
	var order []string
	for range 20 {
		for _, stall := range s.rounds.next().plan.Stalls["TestA"].Stalls {
			if stall.Delay == usualDelay {
				order = append(order, stall.Name)
			}
		}
	}
	expectEqual(t, "places", order, []string{"contended", "own", "library"})
}

func TestRoundsLeaveOutWhatCannotVaryAndRationCostlyTests(t *testing.T) {
	costly := surveyedTest("TestCostly", lockPlace("own", true))
	costly.Sync.Points = 10 * pointsPerRound
	s := searchAfter(surveyedTest("TestCheap", lockPlace("own", true)), surveyedTest("TestSerial"), costly)
	expectEqual(t, "unvaried tests", s.Unvaried, []string{"TestSerial"})
	runs := map[string]int{}
	for range 100 {
		for _, name := range s.rounds.next().plan.Tests {
			runs[name]++
		}
	}
	if runs["TestSerial"] > 0 || runs["TestCheap"] < 90 || runs["TestCostly"] < 9 || runs["TestCostly"] > 15 {
		t.Errorf("runs in 100 rounds: %v", runs)
	}
}

func TestStallsDoNotCrowdOutRequests(t *testing.T) {
	test := surveyedTest("TestA", lockPlace("own", true))
	for kind := range 100 {
		point := engine.Point{Process: wire.ActorController, Verb: "create", Kind: string(rune('A' + kind)), N: 1}
		test.Operations = append(test.Operations, &suite.Operation{Point: point, Origin: &wire.Origin{Actor: wire.ActorController}})
	}
	s := searchAfter(test)
	var stalled []int
	for range 60 {
		r := s.rounds.next()
		if r.plan.Stalls != nil {
			stalled = append(stalled, r.number)
		}
	}
	expectEqual(t, "rounds with stalls", stalled, []int{33, 41, 49, 57})
}

func TestASavedStallMovesToTheNearestPoints(t *testing.T) {
	place := lockPlace("own", true)
	place.Count = 3
	test := surveyedTest("TestA", place)
	for saved, want := range map[wire.SyncPoint][]int{{Name: "own", N: 5}: {3, 2, 1}, {Name: "renamed", N: 2}: {1}} {
		points := similarPoints(saved, test, &suite.SuiteResult{})
		if !slices.EqualFunc(points, want, func(p wire.SyncPoint, n int) bool { return p == wire.SyncPoint{Name: "own", N: n} }) {
			t.Errorf("%v: got %v, want the numbers %v", saved, points, want)
		}
	}
}
