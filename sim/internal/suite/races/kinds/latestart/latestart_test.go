package latestart

import (
	"fmt"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A change is a write to the Pod web, whose event reaches the controllers at once. Without a queue, the test makes it.
type change struct{ queue, event string }

var pod = engine.Ref{Kind: "Pod", Name: "web"}

// testWith returns a test with one change in each second, in a suite with the controllers a and b.
func testWith(name string, changes ...change) *suite.TestRun {
	test := racestest.SurveyedTest(name)
	test.Waits.ShortestLimit = 10 * time.Second
	for i, queue := range []string{"a", "b"} {
		test.Sync.Starts = append(test.Sync.Starts, wire.ListenerStart{StartPoint: wire.StartPoint{Listener: wire.OneController, N: i + 1}, Name: queue})
	}
	for i, c := range changes {
		at := time.Duration(i) * time.Second
		origin := &wire.Origin{Actor: wire.ActorTest}
		if c.queue != "" {
			origin = &wire.Origin{Actor: wire.ActorController, Reconciles: true, Queue: c.queue}
		}
		write := &suite.Operation{Origin: origin, Object: pod, Raised: at, At: at, Changes: []engine.Change{{Type: c.event, Ref: pod}}}
		point := engine.Point{Process: wire.ActorController, Verb: engine.VerbDeliver, Kind: pod.Kind, Detail: c.event}
		test.Operations = append(test.Operations, write, &suite.Operation{Point: point, Object: pod, Origin: &wire.Origin{}, Raised: at})
	}
	return test
}

func TestOnlyAControllerWithWorkStartsLate(t *testing.T) {
	var found []engine.Fault
	for _, trial := range trialsOf(testWith("", change{"", engine.Added}, change{"", engine.Modified}, change{"b", engine.Modified})) {
		found = append(found, trial.fault)
	}
	racestest.ExpectEqual(t, "faults", found, []engine.Fault{{Point: "start: controller #2", Delay: 8500 * time.Millisecond}})
}

func TestFewTestsShareAnAimAndEachRunsAlone(t *testing.T) {
	p := LateStartKind{}.NewPlanner(&planning.SearchedSuite{MayFailWrites: true})
	reference := &suite.SuiteResult{Order: [][]string{{"first step", "later step"}}}
	for i := range 10 {
		p.Add(testWith(fmt.Sprint("spec ", i), change{"", engine.Added}, change{"a", engine.Modified}), reference)
	}
	for _, name := range []string{"later step", "first step"} {
		p.Add(testWith(name, change{"", engine.Added}, change{"", engine.Modified}, change{"a", engine.Modified}), reference)
	}
	racestest.ExpectEqual(t, "rounds", p.RoundsLeft(), testsPerAim+1)
	first := p.Fill(planning.SearchRound{Plan: &suite.FaultPlan{}, Covers: map[string][]planning.TrialKey{}})
	racestest.ExpectEqual(t, "tests", first.Plan.Tests, []string{"first step"})
	racestest.ExpectEqual(t, "faults", first.Plan.Faults, map[string]fault.Schedule{"first step": {{Point: "start: controller #1", Delay: 8500 * time.Millisecond}}})
}

func TestTheSearchForAReportedFailureStartsNothingLate(t *testing.T) {
	test := testWith("", change{"", engine.Added}, change{"a", engine.Modified})
	keys, _ := LateStartKind{}.NewPlanner(&planning.SearchedSuite{}).Add(test, &suite.SuiteResult{})
	racestest.ExpectEqual(t, "trials", len(keys), 0)
}

func TestAFindingSaysWhatTheControllerSees(t *testing.T) {
	created, updated, deleted := change{"", engine.Added}, change{"", engine.Modified}, change{"", engine.Deleted}
	for want, changes := range map[string][]change{
		"gets Pod web as part of its initial list":                      {created},
		"gets the create and the update of Pod web as one create event": {created, updated},
		"gets a create event for Pod web instead of an update":          {updated},
		"never hears of Pod web":                                        {created, deleted},
	} {
		racestest.ExpectEqual(t, "view", viewOf(pod, testWith("", changes...).Operations), want)
	}
}
