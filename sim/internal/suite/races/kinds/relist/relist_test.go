package relist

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

// A change is a write to the object web of some kind, whose event reaches a controller at once.
type change struct {
	actor, kind, event string
	at                 time.Duration
}

func testWith(name string, limit time.Duration, changes ...change) *suite.TestRun {
	test := &suite.TestRun{Test: wire.Test{Name: name}, Waits: wire.Waits{ShortestLimit: limit}}
	for i, c := range changes {
		object := engine.Ref{Kind: c.kind, Name: "web"}
		write := &suite.Operation{Origin: &wire.Origin{Actor: c.actor}, At: c.at, Changes: []engine.Change{{Ref: object}}}
		point := engine.Point{Process: wire.ActorController, Verb: engine.VerbDeliver, Kind: c.kind, Detail: c.event, N: 1}
		event := &suite.Operation{Point: point, Object: object, Origin: &wire.Origin{}, Raised: c.at, Version: uint64(i + 1)}
		test.Operations = append(test.Operations, write, event)
	}
	return test
}

func byTest(event string, at time.Duration) change { return change{wire.ActorTest, "Pod", event, at} }

func TestARelistMergesTheChangesOfTheTestWithinItsTimeLimit(t *testing.T) {
	created := byTest("ADDED", 0)
	for name, c := range map[string]struct {
		test *suite.TestRun
		want []string
	}{
		"an update at once":        {testWith("", time.Minute, created, byTest("MODIFIED", time.Millisecond)), []string{"{Pod ADDED MODIFIED} 0s"}},
		"an update after a wait":   {testWith("", time.Minute, created, byTest("MODIFIED", 2*time.Second)), []string{"{Pod ADDED MODIFIED} 1.22s"}},
		"a deletion":               {testWith("", time.Minute, created, byTest("DELETED", time.Millisecond)), []string{"{Pod ADDED DELETED} 0s", "{Pod DELETED DELETED} 0s"}},
		"a controller's reaction":  {testWith("", time.Minute, created, change{wire.ActorController, "Pod", "MODIFIED", time.Millisecond}), nil},
		"a wait beyond the limit":  {testWith("", 5*time.Second, created, byTest("MODIFIED", 3*time.Second)), nil},
		"a limit below a back-off": {testWith("", time.Second, created, byTest("DELETED", time.Millisecond)), nil},
	} {
		var found []string
		for _, trial := range trialsOf(c.test) {
			found = append(found, fmt.Sprint(trial.aim, " ", trial.fault.Delay))
		}
		racestest.ExpectEqual(t, name, found, c.want)
	}
}

func TestARoundClosesOneWatchOfEachKind(t *testing.T) {
	p := RelistKind{}.NewPlanner(&planning.SearchedSuite{MayFailWrites: true})
	planned := 0
	for i := range 10 {
		kind := []string{"Pod", "Secret"}[i%2]
		keys, _ := p.Add(testWith(fmt.Sprint("spec ", i), time.Minute, change{wire.ActorTest, kind, "DELETED", 0}), &suite.SuiteResult{})
		planned += len(keys)
	}
	racestest.ExpectEqual(t, "trials and rounds", [2]int{planned, p.RoundsLeft()}, [2]int{2 * testsPerAim, testsPerAim})
	first := p.Fill(planning.SearchRound{Plan: &suite.FaultPlan{}, Covers: map[string][]planning.TrialKey{}})
	racestest.ExpectEqual(t, "faults", first.Plan.Faults, map[string]fault.Schedule{
		"spec 0": {{Point: "controller: deliver Pod DELETED #1", Effect: fault.Gone}},
		"spec 1": {{Point: "controller: deliver Secret DELETED #1", Effect: fault.Gone}},
	})
}

func TestTheSearchForAReportedFailureClosesNoWatch(t *testing.T) {
	keys, _ := RelistKind{}.NewPlanner(&planning.SearchedSuite{}).Add(testWith("", time.Minute, byTest("DELETED", 0)), &suite.SuiteResult{})
	racestest.ExpectEqual(t, "trials", len(keys), 0)
}
