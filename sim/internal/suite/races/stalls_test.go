package races

import (
	"fmt"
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
func lockPlace(name string, isOwn bool, conflicts ...wire.Conflict) wire.SurveyedPlace {
	p := wire.SyncPlace{Verb: wire.SyncLock, Name: name, Site: wire.StackLine{File: name}, IsOwn: isOwn}
	p.Line = p.Site
	if isOwn {
		p.Stack = []wire.StackLine{p.Site}
	}
	return wire.SurveyedPlace{SyncPlace: p, Count: 1, Visits: []wire.StallSpot{{N: 1}}, Conflicts: conflicts}
}

// conflictOf returns the conflict of a first visit with a line of the user's in another goroutine.
func conflictOf(goroutine, rival int, at time.Duration) wire.Conflict {
	spot := wire.StallSpot{N: 1, At: at, Goroutine: goroutine}
	return wire.Conflict{StallSpot: spot, Rival: wire.StackLine{File: "rival"}, RivalIsOwn: true, RivalGoroutine: rival}
}

// firstPack returns the names of the stalls that the first round gives to a test with some places.
func firstPack(places ...wire.SurveyedPlace) (names []string) {
	for _, stall := range searchAfter(surveyedTest("TestA", places...)).rounds.next().plan.Stalls["TestA"].Stalls {
		names = append(names, stall.Name)
	}
	return names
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

func TestConflictsOfTheUserComeFirst(t *testing.T) {
	s := searchAfter(surveyedTest("TestA", lockPlace("idle library", false), lockPlace("own", true),
		lockPlace("library", false, conflictOf(0, 1, 0)), lockPlace("contended", true, conflictOf(0, 1, 0))))
	var order []string
	for range 20 {
		for _, stall := range s.rounds.next().plan.Stalls["TestA"].Stalls {
			if stall.Delay == usualDelay {
				order = append(order, stall.Name)
			}
		}
	}
	expectEqual(t, "places", order, []string{"contended", "library", "own"})
}

func TestARoundHasAllStallsThatDoNotInterfere(t *testing.T) {
	first := lockPlace("first", true, conflictOf(0, 1, 0))
	ofTest := lockPlace("second", true, conflictOf(2, 3, time.Second))
	ofTest.OnTest = true
	for name, c := range map[string]struct {
		second wire.SurveyedPlace
		fits   bool
	}{
		"other goroutines":                   {lockPlace("second", true, conflictOf(2, 3, 0)), true},
		"the same goroutine, after a wait":   {lockPlace("second", true, conflictOf(0, 1, time.Millisecond)), true},
		"the same goroutine, without a wait": {lockPlace("second", true, conflictOf(0, 1, 0)), false},
		"the rival, during the stall":        {lockPlace("second", true, conflictOf(1, 2, time.Millisecond)), false},
		"the rival, long afterwards":         {lockPlace("second", true, conflictOf(1, 2, time.Second)), true},
		"the test":                           {ofTest, false},
	} {
		c.second.Visits[0] = c.second.Conflicts[0].StallSpot
		expectEqual(t, name, slices.Contains(firstPack(first, c.second), "second"), c.fits)
	}
}

func TestTheStallsOfARoundLeaveTheTestItsTime(t *testing.T) {
	var places []wire.SurveyedPlace
	for i := range 2 * maxPacked {
		places = append(places, lockPlace(fmt.Sprint("place ", i), true, conflictOf(0, 1, time.Duration(i+1)*time.Second)))
	}
	for limit, want := range map[time.Duration]int{time.Second: 2, time.Minute: maxPacked} {
		test := surveyedTest("TestA", places...)
		test.Waits.ShortestLimit = limit
		stalls := searchAfter(test).rounds.next().plan.Stalls["TestA"].Stalls
		long := slices.DeleteFunc(stalls, func(s wire.PlannedStall) bool { return s.Delay < usualDelay })
		expectEqual(t, "long stalls within "+limit.String(), len(long), want)
	}
}

func TestAStallOutlastsTheGapOfItsConflict(t *testing.T) {
	for gap, want := range map[time.Duration]bool{time.Second: true, time.Minute: false} {
		conflict := conflictOf(0, 1, 0)
		conflict.Gap = gap
		survey := stallSurveyOf(surveyedTest("TestA", lockPlace("own", true, conflict)), &suite.SuiteResult{})
		outlasts := slices.ContainsFunc(survey.untried, func(trial stallTrial) bool { return trial.Delay > gap })
		expectEqual(t, "a trial outlasts "+gap.String(), outlasts, want)
	}
}

func TestAnOperationAlsoMovesBetweenTwoStepsOfItsRival(t *testing.T) {
	conflict := conflictOf(0, 1, 0)
	conflict.RivalPoint = wire.SyncPoint{Name: "rival", N: 2}
	place := lockPlace("own", true)
	place.Midways = []wire.Conflict{conflict}
	s := searchAfter(surveyedTest("TestA", place))
	expectEqual(t, "stalls of the first round", s.rounds.next().plan.Stalls["TestA"].Stalls, []wire.PlannedStall{
		{SyncPoint: wire.SyncPoint{Name: "own", N: 1}, Delay: briefStall},
		{SyncPoint: conflict.RivalPoint, Delay: 2 * briefStall},
	})
}

func TestAllLocksOfOneCallAreOneTrial(t *testing.T) {
	call := wire.StackLine{File: "reconciler.go", Line: 7}
	var places []wire.SurveyedPlace
	for i := range 50 {
		p := lockPlace(fmt.Sprint("lock ", i), false, conflictOf(0, 1, 0))
		p.Stack = []wire.StackLine{call}
		p.Line = call
		places = append(places, p)
	}
	const conflictAndPlainVisit = 2
	expectEqual(t, "trials", searchAfter(surveyedTest("TestA", places...)).StallTrials <= conflictAndPlainVisit, true)
}

func TestALockOfAnotherLibraryIsToldAsItsCall(t *testing.T) {
	call := wire.StackLine{File: "reconciler.go", Line: 7, Function: "Reconcile"}
	p := wire.SyncPlace{Verb: wire.SyncLock, Site: wire.StackLine{File: "vec.go", Line: 1, Function: "With"}, Line: call, IsForeign: true}
	expectEqual(t, "in a framework", actionAt(&p), "calls a library in Reconcile (reconciler.go:7)")
	p.Stack = []wire.StackLine{call}
	expectEqual(t, "in the user's code", sideOfVisit("", &wire.SyncVisit{SyncPlace: p}).String(), "a goroutine calls a library at reconciler.go:7")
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

func TestStallsHaveAQuarterOfTheRoundsBesideRequests(t *testing.T) {
	test := surveyedTest("TestA", lockPlace("own", true))
	for kind := range 100 {
		point := engine.Point{Process: wire.ActorController, Verb: "create", Kind: string(rune('A' + kind)), N: 1}
		test.Operations = append(test.Operations, &suite.Operation{Point: point, Origin: &wire.Origin{Actor: wire.ActorController}})
	}
	s := searchAfter(test)
	var stalled []int
	for range 32 {
		r := s.rounds.next()
		if r.plan.Stalls != nil {
			stalled = append(stalled, r.number)
		}
	}
	expectEqual(t, "rounds with stalls", stalled, []int{17, 21, 25, 29})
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
