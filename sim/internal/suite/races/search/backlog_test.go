package search

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func (m *model) finished(race *races.Race) *races.Race {
	m.t.Helper()
	r, err := Finish(m.t.Context(), m.BuiltSuite, race, Options{Jobs: 1, Run: m.run})
	if err != nil || len(r.Races) != 1 || r.Races[0].IsUnfinished {
		m.t.Fatalf("want one finished race, got %+v and the error %v", r, err)
	}
	return r.Races[0]
}

func TestNoRoundRunsDuringTheFirstAnalysis(t *testing.T) {
	m := newModel(t, modelSpec{"hasty", hastySpec})
	r := m.search(Options{Budget: ampleBudget, Found: func(_ *suite.BuiltSuite, race *races.Race) {
		racestest.ExpectEqual(t, "rounds before the announcement", len(m.rounds), race.First)
	}})
	racestest.ExpectEqual(t, "races", len(r.Races), 1)
}

func TestALineIsListedOnce(t *testing.T) {
	failed := func(name string, line int, needsError bool) races.Failed {
		return races.Failed{Test: wire.Test{Name: name}, Failure: wire.FailedAssertion{Place: wire.StackLine{File: "a.go", Line: line}}, NeedsError: needsError}
	}
	r := races.SuiteReport{
		Unsettled:    []races.Failed{failed("a", 1, true), failed("b", 1, false), failed("c", 2, true)},
		Unrepeatable: []races.Failed{failed("d", 2, false)},
		Excused:      []races.Failed{failed("e", 1, false), failed("f", 3, true), failed("g", 3, false)},
	}
	listOnce(&r)
	racestest.ExpectEqual(t, "entries", testsOf(slices.Concat(r.Unsettled, r.Unrepeatable, r.Excused)), []string{"a", "c", "f"})
}

func TestFinishGivesWhatAWholeSearchFinds(t *testing.T) {
	for name, body := range map[string]func(*play){"a race of the test": hastySpec, "a bug": swallowingController} {
		m := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"spec", body})
		want := m.onlyRace()
		var unfinished []*races.Race
		for runs := range 30 {
			ctx, run := m.interrupted(runs)
			reports, _ := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Run: run})
			for _, f := range reports[0].Unsettled {
				unfinished = append(unfinished, f.Race)
			}
			unfinished = append(unfinished, slices.DeleteFunc(reports[0].Races, func(r *races.Race) bool { return !r.IsUnfinished })...)
		}
		if len(unfinished) == 0 {
			t.Errorf("%s: no interrupt has cut an analysis short", name)
		}
		for _, race := range unfinished {
			got := m.finished(race)
			racestest.ExpectEqual(t, name, fmt.Sprint(got.ID, got.Class, got.Schedule.Plan().Tests), fmt.Sprint(want.ID, want.Class, []string{"spec"}))
		}
	}
}

func TestFinishCallsNoBrokenTestARace(t *testing.T) {
	race := newModel(t, modelSpec{"spec", hastySpec}).onlyRace()
	m := newModel(t, modelSpec{"spec", brokenSpec})
	r, err := Finish(t.Context(), m.BuiltSuite, race, Options{Jobs: 1, Run: m.run})
	if err != nil || len(r.Races)+len(r.Excused) > 0 {
		t.Errorf("want no result, got %+v and the error %v", r, err)
	}
}

func TestAdviceShrinksAndReplays(t *testing.T) {
	panics := func(p *play) {
		soundSpec(p)
		if slices.ContainsFunc(p.Faults, suite.IsError) {
			p.earlier.Panics = []suite.RecoveredPanic{{Value: "nil map", Place: "model.go:2"}}
		}
	}
	m := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"spec", panics}, modelSpec{"after", soundSpec})
	r := m.search(Options{Budget: ampleBudget})
	if len(r.Advice) != 1 || len(r.Races)+len(r.Unsettled) > 0 {
		t.Fatalf("want only advice, got %+v", r)
	}
	race := m.finished(r.Advice[0].Race)
	racestest.ExpectEqual(t, "ID", race.ID, r.Advice[0].Race.ID)
	racestest.ExpectEqual(t, "tests", race.Schedule.Plan().Tests, []string{"spec"})
	racestest.ExpectEqual(t, "faults", len(race.Schedule.Faults()), 1)
	racestest.ExpectEqual(t, "replay", m.replay(race, m.run).Outcome, similar.Fails)
	fixed := newModel(t, modelSpec{"spec", soundSpec})
	racestest.ExpectEqual(t, "replay after the fix", fixed.replay(race, fixed.run).Outcome, similar.Passes)
}

func TestATestThatOnlyShiftsChanceLeavesTheTrigger(t *testing.T) {
	const lastSeedAlone = 8 // the last seed with which the shrinker runs a test without the earlier ones
	var seed uint64
	m := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"spec", func(p *play) {
		if p.earlier.Test("before") != nil || seed == lastSeedAlone {
			hastySpec(p)
		} else {
			soundSpec(p)
		}
	}})
	r := m.search(Options{Budget: 4, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		seed = c.Seed
		return m.run(ctx, c)
	}})
	if len(r.Races) != 1 {
		t.Fatalf("want one race, got %+v", r)
	}
	racestest.ExpectEqual(t, "tests", r.Races[0].Schedule.Plan().Tests, []string{"spec"})
}

func TestASpecThatNeedsASetUpSpecIsNotExcusedByAnEarlierFailure(t *testing.T) {
	dependent := func(p *play) {
		if p.earlier.Test("set-up") == nil {
			brokenSpec(p)
			return
		}
		awaits("Service", 0)(p)
	}
	fragile := func(p *play) {
		soundSpec(p)
		if len(p.Faults) > 0 {
			p.fail("expectSecret")
		}
	}
	m := newModel(t, modelSpec{"set-up", soundSpec}, modelSpec{"fragile", fragile}, modelSpec{"dependent", dependent})
	r := m.search(Options{Budget: 4})
	i := slices.IndexFunc(r.Races, func(race *races.Race) bool { return race.Test.Name == "dependent" })
	if i < 0 {
		t.Fatalf("want a race of the dependent spec, got %+v", r)
	}
	racestest.ExpectEqual(t, "tests", r.Races[i].Schedule.Plan().Tests, []string{"set-up", "dependent"})
}

func TestAnExcuseNamesTheEarlierFailure(t *testing.T) {
	m := newModel(t, modelSpec{"hasty", hastySpec}, modelSpec{"victim", func(p *play) {
		p.order()
		if runquery.FailsIn(p.earlier, "hasty") {
			p.fail("expectCalls")
		}
	}})
	r := m.search(Options{Budget: ampleBudget})
	if len(r.Excused) != 1 {
		t.Fatalf("want one excuse, got %+v", r)
	}
	racestest.ExpectEqual(t, "reason", r.Excused[0].Reason, "it has followed the failure of another test at model.go:8, and does not repeat without that")
}

func TestASequelOfSeveralFailuresIsExcusedOnce(t *testing.T) {
	victim := &suite.TestRun{Failure: &wire.FailedAssertion{Place: wire.StackLine{File: "a_test.go", Line: 9}}}
	var excused []races.Failed
	for _, line := range []int{1, 2} {
		found := &suspect{SeenFailure: analysis.SeenFailure{Test: victim}, earlierFailure: wire.StackLine{File: "a_test.go", Line: line}}
		excused = races.WithFailed(excused, found.excuseAsSequel())
	}
	racestest.ExpectEqual(t, "excuses", len(excused), 1)
}
