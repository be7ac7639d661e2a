package search

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// function returns the model's function with a name, which has one line.
func (m *model) function(name string, callers ...*races.CalledFunction) *races.CalledFunction {
	line := slices.Index(m.source, name) + 1
	return &races.CalledFunction{Name: name, Lines: races.ChangedLines{File: "model.go", First: line, Last: line}, Callers: callers}
}

// searchChange runs the plan of a change that also edits some tests.
func (m *model) searchChange(change races.Change, o Options, edited ...string) *races.SuiteReport {
	m.t.Helper()
	change.IsEdited = func(test wire.Test) bool { return slices.Contains(edited, test.Name) }
	o.Changes = map[*suite.BuiltSuite]*races.Change{m.BuiltSuite: &change}
	return m.search(o)
}

// modelOfChange has one mistake, in the function tryService, which only its last spec runs.
func modelOfChange(t *testing.T) *model {
	var specs []modelSpec
	for _, name := range []string{"one", "two", "three", "four", "five", "six", "seven"} {
		specs = append(specs, modelSpec{name, soundSpec})
	}
	specs = append(specs, modelSpec{"swallows", swallowingController})
	return newModel(t, specs...).withLinesOnTop("isWorthARetry", "setUpWatches")
}

func TestThePlanOfAChangeHasTheFaultsThatCanMeetIt(t *testing.T) {
	m := modelOfChange(t)
	whole := m.search(Options{Budget: ampleBudget}).AllTrials().Planned
	for name, c := range map[string]struct {
		function *races.CalledFunction
		isWhole  bool
	}{
		"a function with a request":            {function: m.function("tryService")},
		"a helper that runs after an error":    {function: m.function("isWorthARetry", m.function("tryService"))},
		"a function that no request passes":    {function: m.function("setUpWatches"), isWhole: true},
		"a helper that the set-up calls too":   {function: m.function("isWorthARetry", m.function("tryService"), m.function("setUpWatches")), isWhole: true},
		"a removed method, which has no lines": {function: &races.CalledFunction{Name: "Order.Default"}, isWhole: true},
	} {
		r := m.searchChange(races.Change{Functions: []*races.CalledFunction{c.function}}, Options{})
		trials := r.AllTrials()
		racestest.ExpectEqual(t, name+": the plan is complete", r.ChangePlan.IsComplete, true)
		racestest.ExpectEqual(t, name+": tried trials", trials.Tried, trials.Planned)
		racestest.ExpectEqual(t, name+": the plan is that of the whole search", trials.Planned == whole, c.isWhole)
		racestest.ExpectEqual(t, name+": races", len(r.Races), 1)
	}
}

func TestTheRoundsWithTrialsRunOnlyTheTestsOfTheChange(t *testing.T) {
	m := modelOfChange(t)
	r := m.searchChange(races.Change{}, Options{}, "three")
	racestest.ExpectEqual(t, "searched tests", slices.Sorted(slices.Values(r.Searched)), []string{"four", "three", "two"})
	wholeRuns := slices.DeleteFunc(slices.Clone(m.rounds), func(r *suite.SuiteResult) bool { return len(r.Tests) < len(m.specs) })
	racestest.ExpectEqual(t, "rounds with all tests", len(wholeRuns), roundsOfChance)
}

func TestAnEditedTestHasTheTrialsThatAnotherTestCouldCover(t *testing.T) {
	costlyAndHasty := func(p *play) {
		for range 3 {
			p.request(wire.ActorTest, "list", "Node", "expectCalls", p.End)
		}
		hastySpec(p)
	}
	m := newModel(t, modelSpec{"old", soundSpec}, modelSpec{"new", costlyAndHasty})
	r := m.searchChange(races.Change{}, Options{}, "new")
	if len(r.Races) != 1 || r.Races[0].Test.Name != "new" {
		t.Errorf("want one race, in the new test, got %+v", r.Races)
	}
}

func TestATestThatTheChangeDisturbsFromAfarFailsInARoundOfChance(t *testing.T) {
	m := modelOfChange(t)
	m.specs[0].body = failsAfter("six")
	r := m.searchChange(races.Change{}, Options{}, "six")
	if len(r.Races) != 1 || r.Races[0].Test.Name != "one" {
		t.Errorf("want one race, in the first test, got %+v", r)
	}
}

func TestAChangedInputOfAllTestsGivesEachItsBroadTrials(t *testing.T) {
	m := modelOfChange(t)
	r := m.searchChange(races.Change{AffectsAllTests: "the change edits their set-up"}, Options{})
	racestest.ExpectEqual(t, "searched tests", len(r.Searched), len(m.specs))
	racestest.ExpectEqual(t, "races", len(r.Races), 1)
	racestest.ExpectEqual(t, "scope", r.ChangePlan.Scope, "the broad faults of 8 tests, because the change edits their set-up")
}

func soundChange(t *testing.T) (*model, races.Change) {
	m := newModel(t, modelSpec{"one", soundSpec}, modelSpec{"two", awaits("Service", 5*time.Second)}).withLinesOnTop("setUpWatches")
	return m, races.Change{Functions: []*races.CalledFunction{m.function("setUpWatches")}}
}

func TestAPlanIsCompleteOnlyAfterItsLastRound(t *testing.T) {
	m, change := soundChange(t)
	rounds := m.searchChange(change, Options{}).Rounds
	for budget := 1; budget <= rounds; budget++ {
		r := m.searchChange(change, Options{Budget: budget})
		racestest.ExpectEqual(t, "the plan is complete", r.ChangePlan.IsComplete, budget == rounds)
		racestest.ExpectEqual(t, "rounds are left", r.RoundsLeft > 0, budget < rounds)
	}
}

func TestTheShardsOfAPlanDivideItsRounds(t *testing.T) {
	m, change := soundChange(t)
	whole := m.searchChange(change, Options{})
	rounds, tried := 0, 0
	for shard := 1; shard <= 3; shard++ {
		r := m.searchChange(change, Options{Shard: shard, Shards: 3})
		racestest.ExpectEqual(t, "the shard's part is complete", r.ChangePlan.IsComplete, true)
		rounds += r.Rounds
		tried += r.AllTrials().Tried
	}
	racestest.ExpectEqual(t, "rounds and trials of all shards", []int{rounds, tried}, []int{whole.Rounds, whole.AllTrials().Planned})
}

func TestASecondSearchContinuesAnUnfinishedPlan(t *testing.T) {
	m, change := soundChange(t)
	whole := m.searchChange(change, Options{})
	ledgers := map[*suite.BuiltSuite]*memory.SearchMemory{m.BuiltSuite: memory.New(m.BuiltSuite, "")}
	first := m.searchChange(change, Options{Budget: 3, Memories: ledgers})
	second := m.searchChange(change, Options{Memories: ledgers})
	racestest.ExpectEqual(t, "the plan is complete", []bool{first.ChangePlan.IsComplete, second.ChangePlan.IsComplete}, []bool{false, true})
	racestest.ExpectEqual(t, "rounds of both searches", first.Rounds+second.Rounds, whole.Rounds)
	racestest.ExpectEqual(t, "trials of the first search", second.ChangePlan.TriedEarlier, first.AllTrials().Tried)
	racestest.ExpectEqual(t, "trials after the second search", second.AllTrials(), whole.AllTrials())
}

func TestAFailureThatTheBaseSharesIsNotAnalysed(t *testing.T) {
	m := newModel(t, modelSpec{"old", hastySpec}, modelSpec{"new", swallowingController})
	onlyOld := func(failures []races.RoundFailure) (isOld []bool) {
		for _, f := range failures {
			isOld = append(isOld, f.Test.Name == "old")
		}
		return isOld
	}
	r := m.searchChange(races.Change{}, Options{Bases: map[*suite.BuiltSuite]races.BaseFilter{m.BuiltSuite: onlyOld}}, "old")
	if len(r.Races) != 1 || r.Races[0].Test.Name != "new" {
		t.Errorf("want one race, in the new test, got %+v", r.Races)
	}
	racestest.ExpectEqual(t, "the old test has inherited failures", len(r.Inherited) > 0, true)
	racestest.ExpectEqual(t, "the plan is complete", r.ChangePlan.IsComplete, true)
}
