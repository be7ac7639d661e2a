package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// detect reports a data race between two functions, once in a run. test is nil for a race outside the tests.
func (p *play) detect(test *suite.TestRun, functions ...string) {
	race := &wire.DataRace{}
	for i, function := range functions {
		race.Accesses[i] = wire.MemoryAccess{Kind: wire.AccessWrite, Stack: p.stack(wire.ActorController, function)}
	}
	if slices.ContainsFunc(p.earlier.DataRaces, func(known suite.DetectedRace) bool { return known.Failure.DataRace.Lines() == race.Lines() }) {
		return
	}
	failure := &wire.FailedAssertion{DataRace: race, Place: race.Accesses[0].Line(), Stack: race.Accesses[0].Stack}
	p.earlier.DataRaces = append(p.earlier.DataRaces, suite.DetectedRace{Test: test, At: p.End, Failure: failure})
}

func withDataRace(body func(*play), functions ...string) func(*play) {
	return func(p *play) {
		body(p)
		p.detect(p.TestRun, functions...)
	}
}

func TestADataRaceIsOneFindingAcrossTestsAndOrders(t *testing.T) {
	forward := modelSpec{"forward", withDataRace(soundSpec, "createOrder", "createSecret")}
	backward := modelSpec{"backward", withDataRace(soundSpec, "createSecret", "createOrder")}
	race := newModel(t, forward, backward).onlyRace()
	racestest.ExpectEqual(t, "schedule", race.Schedule.Plan().Tests, []string{"forward"})
	racestest.ExpectEqual(t, "other tests", race.Also, []string{"backward"})
	racestest.ExpectEqual(t, "class", race.ClassText(), "bug of the code")
	racestest.ExpectEqual(t, "ID", newModel(t, backward).withLinesOnTop("added").onlyRace().ID, race.ID)
}

func TestNothingHidesADataRace(t *testing.T) {
	m := newModel(t,
		modelSpec{"hasty", withDataRace(withDataRace(hastySpec, "hasty", "hasty"), "hasty", "createOrder")},
		modelSpec{"broken", withDataRace(brokenSpec, "broken", "broken")},
		modelSpec{"set-up", func(p *play) { p.detect(nil, "set-up", "set-up") }},
		modelSpec{"error", func(p *play) {
			soundSpec(p)
			if slices.ContainsFunc(p.Faults, suite.IsError) {
				p.detect(p.TestRun, "error", "error")
			}
		}})
	r := m.search(Options{Budget: ampleBudget})
	var got []string
	for _, race := range r.Races {
		got = append(got, fmt.Sprintf("%s %v %d", race.Test.Name, race.Failure.DataRace != nil, len(race.Schedule.Faults())))
	}
	slices.Sort(got)
	racestest.ExpectEqual(t, "races", got, []string{"broken true 0", "error true 1", "hasty false 1", "hasty true 0", "hasty true 0", "set-up true 0"})
	racestest.ExpectEqual(t, "other failures", testsOf(slices.Concat(r.Broken, r.Unsettled, r.Unrepeatable)), []string{"broken"})
}

func TestASavedDataRaceFailsUntilItIsFixed(t *testing.T) {
	racy := withDataRace(soundSpec, "createOrder", "createSecret")
	saved := newModel(t, modelSpec{"pays", racy}).onlyRace()
	detector := []string{"-race"}
	for what, c := range map[string]struct {
		spec  modelSpec
		flags []string
		want  similar.ReplayStatus
	}{
		"unchanged":     {modelSpec{"pays", racy}, detector, similar.Fails},
		"renamed":       {modelSpec{"settles", racy}, detector, similar.Fails},
		"fixed":         {modelSpec{"pays", soundSpec}, detector, similar.Passes},
		"another race":  {modelSpec{"pays", withDataRace(soundSpec, "createOrder", "createService")}, detector, similar.Passes},
		"without -race": {modelSpec{"pays", soundSpec}, nil, similar.Absent},
	} {
		m := newModel(t, c.spec).withLinesOnTop("added")
		m.BuildFlags = c.flags
		r, err := replay.Run(t.Context(), m.BuiltSuite, saved, m.run, 1)
		if err != nil {
			t.Fatal(err)
		}
		racestest.ExpectEqual(t, what, r.Outcome, c.want)
	}
}
