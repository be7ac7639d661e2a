package request

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestFaultsWithDifferentNamesMoveTogether(t *testing.T) {
	test := &suite.TestRun{Test: wire.Test{Kind: wire.Spec, Name: "spec"}}
	saved := races.FaultedTest{Name: "spec"}
	for _, kind := range []string{"Pod", "Secret"} {
		saved.Faults = append(saved.Faults, engine.Fault{Point: "controller: update " + kind + " #1", Delay: time.Second})
		patch := &suite.Operation{Origin: &wire.Origin{Actor: wire.ActorController}}
		patch.Point = engine.Point{Process: wire.ActorController, Verb: "patch", Kind: kind, N: 1}
		test.Operations = append(test.Operations, patch)
	}
	all := similarSchedules(races.Schedule{Entries: []races.FaultedTest{saved}}, &suite.SuiteResult{Tests: []*suite.TestRun{test}}, true)
	movesBoth := func(s races.Schedule) bool {
		return races.HasPoint(s.Faults(), "controller: patch Pod #1") && races.HasPoint(s.Faults(), "controller: patch Secret #1")
	}
	if !slices.ContainsFunc(all, movesBoth) {
		t.Errorf("no schedule delays both patches: %+v", all)
	}
}

func TestEventsAreLateEarlyOnlyForATestThatReadsThem(t *testing.T) {
	operation := func(actor, verb, kind string) *suite.Operation {
		return &suite.Operation{Point: engine.Point{Process: actor, Verb: verb, Kind: kind, N: 1}, Origin: &wire.Origin{Actor: actor}}
	}
	status := operation(wire.ActorController, "update", "Order")
	event := operation(wire.ActorController, "create", "Event")
	delaysOnlyEvents := func(one trial) bool {
		rule := runquery.Either(one.rules...)
		return one.rank == rankBroad && rule(event).Delay > 0 && rule(status).Delay == 0
	}
	for readKind, want := range map[string]bool{"Event": true, "Order": false} {
		test := &suite.TestRun{Operations: []*suite.Operation{status, event, operation(wire.ActorTest, "list", readKind)}}
		got := slices.ContainsFunc(surveyOf(test, new(planning.SearchedSuite)).trials(), delaysOnlyEvents)
		racestest.ExpectEqual(t, "a broad trial after a read of "+readKind, got, want)
	}
}

func TestPlacesThatOtherSpecsHaveCoveredComeLast(t *testing.T) {
	all := &RequestPlanner{uses: map[string]int{"broad": 1, "covered": 1}}
	left := []trial{{place: "covered", rank: rankPlace}, {place: "new", rank: rankSecond}, {place: "broad", rank: rankBroad}}
	var order []string
	for len(left) > 0 {
		var next pack
		next, left = all.deal(surveyOf(new(suite.TestRun), new(planning.SearchedSuite)), left)
		order = append(order, next[0].place)
	}
	racestest.ExpectEqual(t, "order", order, []string{"broad", "new", "covered"})
}

func TestOnlyWritesOfTwoActorsConflict(t *testing.T) {
	service := engine.Ref{Kind: "Service", Name: "web"}
	var writes []*suite.Operation
	for i, queue := range []string{"first", "first", "second"} {
		writes = append(writes, &suite.Operation{
			Point:  engine.Point{Process: wire.ActorController, Verb: "patch", Kind: service.Kind, N: i + 1},
			Object: service, Origin: &wire.Origin{Actor: wire.ActorController, Queue: queue}, Changes: []engine.Change{{Ref: service}},
		})
	}
	var numbers [][2]int
	for _, c := range objectConflictsOf(writes) {
		numbers = append(numbers, [2]int{c.first.N, c.second.N})
	}
	racestest.ExpectEqual(t, "conflicts", numbers, [][2]int{{2, 3}})
}
