package stall

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestStallsThatOtherTestsHaveHadComeLast(t *testing.T) {
	shared := stallTrial{PlannedStall: wire.PlannedStall{Delay: time.Second}}
	own := stallTrial{PlannedStall: wire.PlannedStall{Delay: time.Minute}, aim: stallAim{visit: 1}, rank: 5}
	all := newStallPlanner(nil)
	for range coveringTests {
		early, _ := all.deal(new(stallSurvey), nil, []stallTrial{shared, own})
		racestest.ExpectEqual(t, "stall of an early test", early[0].Delay, shared.Delay)
	}
	late, left := all.deal(new(stallSurvey), nil, []stallTrial{shared, own})
	racestest.ExpectEqual(t, "first stall of a later test", late[0].Delay, own.Delay)
	racestest.ExpectEqual(t, "its second stall", left[0].Delay, shared.Delay)
}

// conflictOf returns the conflict of a first visit with a line of the user's in another goroutine.
func conflictOf(goroutine, rival int, at time.Duration) wire.Conflict {
	spot := wire.StallSpot{N: 1, At: at, Goroutine: goroutine}
	return wire.Conflict{StallSpot: spot, Rival: wire.StackLine{File: "rival"}, RivalIsOwn: true, RivalGoroutine: rival}
}

// firstPack returns the names of the stalls that the first round gives to a test with some places.
func firstPack(places ...wire.SurveyedPlace) (names []string) {
	for _, stall := range nextStalls(plannerOf(racestest.SurveyedTest("TestA", places...))) {
		names = append(names, stall.Name)
	}
	return names
}

// plannerOf returns the planner of a suite whose only test is TestA.
func plannerOf(test *suite.TestRun) *stallPlanner {
	p := newStallPlanner(&planning.SearchedSuite{Tests: []*planning.SearchedTest{{Name: test.Name}}})
	p.Add(test, &suite.SuiteResult{Tests: []*suite.TestRun{test}})
	p.ChooseTrials()
	return p
}

func nextStalls(p *stallPlanner) []wire.PlannedStall {
	r := p.Fill(planning.SearchRound{Number: p.dealt + 1, Plan: &suite.FaultPlan{}, Covers: map[string][]planning.TrialKey{}})
	return r.Plan.Stalls["TestA"].Stalls
}

func TestStallsStayBelowTheTestsLimits(t *testing.T) {
	const ms = time.Millisecond
	resync := wire.TimerUse{Length: time.Second, Repeats: true}
	for name, c := range map[string]struct {
		timers []wire.TimerUse
		want   []time.Duration
	}{
		"no timer":                 {nil, []time.Duration{planning.UsualDelay}},
		"a limit":                  {[]wire.TimerUse{{Length: 100 * ms, ByTest: true}}, []time.Duration{30 * ms}},
		"a limit of a goroutine":   {[]wire.TimerUse{{Length: 100 * ms, InTestFile: true}}, []time.Duration{30 * ms}},
		"a polling interval":       {[]wire.TimerUse{{Length: 10 * ms, ByTest: true, FiredAt: ms}}, []time.Duration{planning.UsualDelay}},
		"a resync within the room": {[]wire.TimerUse{resync, {Length: 30 * time.Second, ByTest: true}}, []time.Duration{planning.UsualDelay, 1100 * ms}},
		"a resync beyond the room": {[]wire.TimerUse{resync, {Length: 1500 * ms, ByTest: true}}, []time.Duration{planning.UsualDelay}},
	} {
		test := racestest.SurveyedTest("TestA")
		test.Sync.Timers = c.timers
		l := StallLimitsOf(test, &suite.SuiteResult{})
		racestest.ExpectEqual(t, name, append([]time.Duration{l.Long}, l.outlasting...), c.want)
	}
}

func TestConflictsOfTheUserComeFirst(t *testing.T) {
	p := plannerOf(racestest.SurveyedTest("TestA", racestest.LockPlace("idle library", false), racestest.LockPlace("own", true),
		racestest.LockPlace("library", false, conflictOf(0, 1, 0)), racestest.LockPlace("contended", true, conflictOf(0, 1, 0))))
	var order []string
	for range 20 {
		for _, stall := range nextStalls(p) {
			if stall.Delay == planning.UsualDelay {
				order = append(order, stall.Name)
			}
		}
	}
	racestest.ExpectEqual(t, "places", order, []string{"contended", "library", "own"})
}

func TestARoundHasAllStallsThatDoNotInterfere(t *testing.T) {
	first := racestest.LockPlace("first", true, conflictOf(0, 1, 0))
	ofTest := racestest.LockPlace("second", true, conflictOf(2, 3, time.Second))
	ofTest.OnTest = true
	for name, c := range map[string]struct {
		second wire.SurveyedPlace
		fits   bool
	}{
		"other goroutines":                   {racestest.LockPlace("second", true, conflictOf(2, 3, 0)), true},
		"the same goroutine, after a wait":   {racestest.LockPlace("second", true, conflictOf(0, 1, time.Millisecond)), true},
		"the same goroutine, without a wait": {racestest.LockPlace("second", true, conflictOf(0, 1, 0)), false},
		"the rival, during the stall":        {racestest.LockPlace("second", true, conflictOf(1, 2, time.Millisecond)), false},
		"the rival, long afterwards":         {racestest.LockPlace("second", true, conflictOf(1, 2, time.Second)), true},
		"the test":                           {ofTest, false},
	} {
		c.second.Visits[0] = c.second.Conflicts[0].StallSpot
		racestest.ExpectEqual(t, name, slices.Contains(firstPack(first, c.second), "second"), c.fits)
	}
}

func TestTheStallsOfARoundLeaveTheTestItsTime(t *testing.T) {
	var places []wire.SurveyedPlace
	for i := range 2 * maxPacked {
		places = append(places, racestest.LockPlace(fmt.Sprint("place ", i), true, conflictOf(0, 1, time.Duration(i+1)*time.Second)))
	}
	for limit, want := range map[time.Duration]int{time.Second: 2, time.Minute: maxPacked} {
		test := racestest.SurveyedTest("TestA", places...)
		test.Waits.ShortestLimit = limit
		stalls := nextStalls(plannerOf(test))
		long := slices.DeleteFunc(stalls, func(s wire.PlannedStall) bool { return s.Delay < planning.UsualDelay })
		racestest.ExpectEqual(t, "long stalls within "+limit.String(), len(long), want)
	}
}

func TestAStallOutlastsTheGapOfItsConflict(t *testing.T) {
	for gap, want := range map[time.Duration]bool{time.Second: true, time.Minute: false} {
		conflict := conflictOf(0, 1, 0)
		conflict.Gap = gap
		survey := stallSurveyOf(racestest.SurveyedTest("TestA", racestest.LockPlace("own", true, conflict)), &suite.SuiteResult{}, withoutChange)
		outlasts := slices.ContainsFunc(survey.Spare, func(trial stallTrial) bool { return trial.Delay > gap })
		racestest.ExpectEqual(t, "a trial outlasts "+gap.String(), outlasts, want)
	}
}

func TestAnOperationAlsoMovesBetweenTwoStepsOfItsRival(t *testing.T) {
	conflict := conflictOf(0, 1, 0)
	conflict.RivalPoint = wire.SyncPoint{Name: "rival", N: 2}
	place := racestest.LockPlace("own", true)
	place.Midways = []wire.Conflict{conflict}
	p := plannerOf(racestest.SurveyedTest("TestA", place))
	racestest.ExpectEqual(t, "stalls of the first round", nextStalls(p), []wire.PlannedStall{
		{SyncPoint: wire.SyncPoint{Name: "own", N: 1}, Delay: planning.BriefStall},
		{SyncPoint: conflict.RivalPoint, Delay: 2 * planning.BriefStall},
	})
}

func TestAllLocksOfOneCallAreOneTrial(t *testing.T) {
	call := wire.StackLine{File: "reconciler.go", Line: 7}
	var places []wire.SurveyedPlace
	for i := range 50 {
		p := racestest.LockPlace(fmt.Sprint("lock ", i), false, conflictOf(0, 1, 0))
		p.Stack = []wire.StackLine{call}
		p.Line = call
		places = append(places, p)
	}
	const conflictAndPlainVisit = 2
	racestest.ExpectEqual(t, "trials", len(plannerOf(racestest.SurveyedTest("TestA", places...)).surveys["TestA"].Untried) <= conflictAndPlainVisit, true)
}

func TestALockOfAnotherLibraryIsToldAsItsCall(t *testing.T) {
	call := wire.StackLine{File: "reconciler.go", Line: 7, Function: "Reconcile"}
	p := wire.SyncPlace{Verb: wire.SyncLock, Site: wire.StackLine{File: "vec.go", Line: 1, Function: "With"}, Line: call, IsForeign: true}
	racestest.ExpectEqual(t, "in a framework", runquery.ActionAt(&p), "calls a library in Reconcile (reconciler.go:7)")
	p.Stack = []wire.StackLine{call}
	racestest.ExpectEqual(t, "in the user's code", runquery.SideOfVisit("", &wire.SyncVisit{SyncPlace: p}).String(), "a goroutine calls a library at reconciler.go:7")
}

func TestASavedStallMovesToTheNearestPoints(t *testing.T) {
	place := racestest.LockPlace("own", true)
	place.Count = 3
	test := racestest.SurveyedTest("TestA", place)
	for saved, want := range map[wire.SyncPoint][]int{{Name: "own", N: 5}: {3, 2, 1}, {Name: "renamed", N: 2}: {1}} {
		points := similarPoints(saved, test, &suite.SuiteResult{})
		if !slices.EqualFunc(points, want, func(p wire.SyncPoint, n int) bool { return p == wire.SyncPoint{Name: "own", N: n} }) {
			t.Errorf("%v: got %v, want the numbers %v", saved, points, want)
		}
	}
}

func TestAFailureLeavesTheStallsThatItHasCutOffInTheRound(t *testing.T) {
	test := racestest.SurveyedTest("TestA",
		racestest.LockPlace("early", true, conflictOf(0, 1, 0)), racestest.LockPlace("late", true, conflictOf(0, 1, time.Minute)))
	r := plannerOf(test).Fill(planning.SearchRound{Number: 1, Plan: &suite.FaultPlan{}, Covers: map[string][]planning.TrialKey{}})
	dealt := r.Plan.Stalls["TestA"].Stalls
	racestest.ExpectEqual(t, "dealt trials", r.TrialCount(), 2)
	test.Failure = new(wire.FailedAssertion)
	test.Stalls = []wire.AppliedStall{{SyncVisit: wire.SyncVisit{N: dealt[0].N}}}
	test.Stalls[0].Name = dealt[0].Name
	racestest.ExpectEqual(t, "tried and left trials", []int{len(r.TakeTried(test)), r.TrialCount()}, []int{1, 1})
	racestest.ExpectEqual(t, "stalls of the next run", r.Plan.Stalls["TestA"].Stalls, dealt[1:2])
	test.Stalls = nil
	racestest.ExpectEqual(t, "tried and left trials after a run that reaches none", []int{len(r.TakeTried(test)), r.TrialCount()}, []int{1, 0})
}
