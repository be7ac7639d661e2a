package search

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

// continueSearch makes a search whose memory passes through the files of a folder. A budget stands in for its time limit.
func (m *model) continueSearch(folder string, o Options) (*races.SuiteReport, *memory.SearchMemory) {
	m.t.Helper()
	m.Binary = filepath.Join(m.Dir, "model.go")
	store := memory.Open(folder, m.BuiltSuite, "test")
	o.Memories = map[*suite.BuiltSuite]*memory.SearchMemory{m.BuiltSuite: store.Memory}
	r := m.search(o)
	if err := store.Save(); err != nil || store.Discarded != nil {
		m.t.Fatal(err, store.Discarded)
	}
	return r, store.Memory
}

// lastTried returns the trials that the latest search has run.
func lastTried(m *memory.SearchMemory) []planning.TrialKey {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.Tried)), func(key planning.TrialKey) bool { return m.Tried[key] < m.Searches })
}

func idsOf(r *races.SuiteReport) (all []string) {
	for _, race := range r.Races {
		all = append(all, race.ID)
	}
	return all
}

func TestAFirstSearchMakesTheRunsOfOneWithoutAMemory(t *testing.T) {
	with, without := mixedModel(t), mixedModel(t)
	remembered, _ := with.continueSearch(t.TempDir(), Options{Budget: ampleBudget})
	plain := without.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "rounds", with.schedules(), without.schedules())
	racestest.ExpectEqual(t, "findings", idsOf(remembered), idsOf(plain))
}

func TestSearchesTryNewTrialsFirstAndThenTheOldestAlsoAfterEdits(t *testing.T) {
	m, folder := newModel(t, modelSpec{"sound", soundSpec}), t.TempDir()
	const budget = 3
	var first []planning.TrialKey
	covered := 0
	for search := 1; ; search++ {
		m.withLinesOnTop(fmt.Sprint("edit ", search))
		r, remembered := m.continueSearch(folder, Options{Budget: budget})
		planned, tried := r.AllTrials().Planned, r.AllTrials().Tried
		covered = min(covered+tried, planned)
		racestest.ExpectEqual(t, "progress", r.Progress, races.PlanProgress{Searches: search, EarlierRounds: budget * (search - 1), Covered: covered, Current: tried})
		racestest.ExpectEqual(t, "remembered trials", len(remembered.Tried), covered)
		if search == 1 {
			first = lastTried(remembered)
		}
		repeated := slices.DeleteFunc(slices.Clone(first), func(key planning.TrialKey) bool { return remembered.Tried[key] == 1 })
		if covered < planned {
			racestest.ExpectEqual(t, "trials that were repeated before the plan was complete", len(repeated), 0)
			continue
		}
		racestest.ExpectEqual(t, "searches", search > 2, true)
		break
	}
	_, remembered := m.continueSearch(folder, Options{Budget: budget + 1})
	racestest.ExpectEqual(t, "a trial still has its first search", slices.Contains(slices.Collect(maps.Values(remembered.Tried)), 1), false)
}

func TestTheTrialsOfUnchangedCodeStayCurrent(t *testing.T) {
	m, folder := newModel(t, modelSpec{"sound", soundSpec}), t.TempDir()
	for search := 1; search <= 2; search++ {
		r, _ := m.continueSearch(folder, Options{Budget: 2})
		racestest.ExpectEqual(t, "current trials", r.Progress.Current, 2*search)
	}
}

func TestAKnownRaceStillExplainsItsOtherTests(t *testing.T) {
	m, folder := newModel(t, modelSpec{"first", hastySpec}, modelSpec{"second", hastySpec}), t.TempDir()
	found, remembered := m.continueSearch(folder, Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races, and the sites of the first", [2]int{len(found.Races), len(remembered.Races[0].Sites)}, [2]int{1, 2})
	_, remembered = m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "sites after a replay", len(remembered.Races[0].Sites), 2)
	edited, _ := m.withLinesOnTop("edit").continueSearch(folder, Options{Budget: 3})
	racestest.ExpectEqual(t, "other tests after an edit", edited.Races[0].Also, found.Races[0].Also)
}

func TestShardsDivideThePlanWhateverEachRemembers(t *testing.T) {
	m := newModel(t, modelSpec{"sound", soundSpec}, modelSpec{"other", awaits("Service", 5*time.Second)})
	shardsOf := map[planning.TrialKey]int{}
	planned := 0
	for shard := 1; shard <= 3; shard++ {
		r, remembered := m.continueSearch(t.TempDir(), Options{Budget: ampleBudget, Shard: shard, Shards: 3})
		planned = r.AllTrials().Planned
		racestest.ExpectEqual(t, "the shard has a part", 0 < r.Progress.Covered && r.Progress.Covered < planned, true)
		for key := range remembered.Tried {
			shardsOf[key]++
		}
	}
	racestest.ExpectEqual(t, "trials of all shards", len(shardsOf), planned)
	racestest.ExpectEqual(t, "most shards with one trial", slices.Max(slices.Collect(maps.Values(shardsOf))), 1)
}

func TestAKnownRaceCostsOneRunUntilTheCodeChanges(t *testing.T) {
	m, folder := newModel(t, modelSpec{"swallows", swallowingController}), t.TempDir()
	found, _ := m.continueSearch(folder, Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races", len(found.Races), 1)
	want := *found.Races[0]
	want.Runs = 1

	again, _ := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races", idsOf(again), idsOf(found))
	racestest.ExpectEqual(t, "race", fmt.Sprint(*again.Races[0]), fmt.Sprint(want))
	racestest.ExpectEqual(t, "runs", [2]int{again.Yields[races.OfKnownRaces].Runs, again.Yields[races.OfAnalyses].Runs}, [2]int{1, 0})

	edited, _ := m.withLinesOnTop("edit").continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races after an edit", idsOf(edited), idsOf(found))
	racestest.ExpectEqual(t, "line after an edit", edited.Races[0].Cause.Line, want.Cause.Line+1)
}

func TestTheTrialsOfARaceThatIsGoneAreDueAgain(t *testing.T) {
	m, folder := newModel(t, modelSpec{"spec", hastySpec}), t.TempDir()
	_, remembered := m.continueSearch(folder, Options{Budget: ampleBudget})
	failed := remembered.Races[0].Trials
	m.specs[0].body = soundSpec
	r, remembered := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races", len(r.Races), 0)
	racestest.ExpectEqual(t, "trials had failed", len(failed) > 0, true)
	for _, key := range failed {
		racestest.ExpectEqual(t, "a failed trial counts as run by the first search", remembered.Tried[key] == 1, false)
	}
}

func TestARaceThatAnotherBranchLacksIsReportedAgainAtOnce(t *testing.T) {
	m, folder := newModel(t, modelSpec{"spec", swallowingController}), t.TempDir()
	found, _ := m.continueSearch(folder, Options{Budget: ampleBudget})
	m.specs[0].body = soundSpec
	fixed, _ := m.continueSearch(folder, Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races with the fix", len(fixed.Races), 0)
	m.specs[0].body = swallowingController
	again, _ := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races without the fix", idsOf(again), idsOf(found))
	racestest.ExpectEqual(t, "analyses", again.Yields[races.OfAnalyses].Runs, 0)
}

func TestAKnownRaceWhoseReplayGetsStuckIsKeptAndDeniesTheVerdict(t *testing.T) {
	m, folder := newModel(t, modelSpec{"spec", swallowingController}), t.TempDir()
	m.continueSearch(folder, Options{Budget: ampleBudget})
	r, remembered := m.continueSearch(folder, Options{Budget: 1, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if c.Plan.Until != "" {
			return &suite.SuiteResult{Ending: suite.Hung}, nil
		}
		return m.run(ctx, c)
	}})
	racestest.ExpectEqual(t, "there is a verdict", r.NoVerdict == "", false)
	racestest.ExpectEqual(t, "known races", len(remembered.Races), 1)
}

func TestAKnownRaceOfAnUnselectedTestIsKeptAndNotRun(t *testing.T) {
	m, folder := newModel(t, modelSpec{"sound", soundSpec}, modelSpec{"hasty", hastySpec}), t.TempDir()
	found, _ := m.continueSearch(folder, Options{Budget: ampleBudget})
	all := m.specs
	m.specs = all[:1]
	filtered, _ := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races and replays under the filter", len(filtered.Races)+filtered.Yields[races.OfKnownRaces].Runs, 0)
	m.specs = all
	whole, _ := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races without the filter", idsOf(whole), idsOf(found))
	racestest.ExpectEqual(t, "replays without the filter", whole.Yields[races.OfKnownRaces].Runs, 1)
}

// Otherwise the next search would pass, although nothing has changed.
func TestTrialsWithoutAVerdictStayDue(t *testing.T) {
	for name, spoil := range map[string]func(*suite.SuiteResult){
		"stuck":                 func(r *suite.SuiteResult) { r.Ending = suite.Abandoned },
		"failed outside a test": func(r *suite.SuiteResult) { r.ExitCode = 1 },
		"not repeatable": func(r *suite.SuiteResult) {
			(&play{model: newModel(t), TestRun: r.Tests[0]}).fail("expectCalls")
		},
	} {
		m := newModel(t, modelSpec{"sound", soundSpec})
		r, _ := m.continueSearch(t.TempDir(), Options{Budget: 3, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			r, err := m.run(ctx, c)
			if isRound := c.Plan.Rules != nil && c.Plan.Until == ""; isRound {
				spoil(r)
			}
			return r, err
		}})
		racestest.ExpectEqual(t, name+": tried and covered", [2]int{r.AllTrials().Tried, r.Progress.Covered}, [2]int{3, 0})
	}
}

func TestTheNextSearchFinishesAnAnalysis(t *testing.T) {
	m, folder := newModel(t, modelSpec{"swallows", swallowingController}), t.TempDir()
	want := m.onlyRace().ID
	cut, _ := m.continueSearch(folder, Options{Budget: ampleBudget, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if c.Plan.Until != "" {
			return &suite.SuiteResult{Ending: suite.Interrupted}, nil
		}
		return m.run(ctx, c)
	}})
	racestest.ExpectEqual(t, "races and unsettled failures", [2]int{len(cut.Races), len(cut.Unsettled)}, [2]int{0, 1})
	racestest.ExpectEqual(t, "the plan is complete", cut.Progress.Covered == cut.AllTrials().Planned, false)
	next, _ := m.continueSearch(folder, Options{Budget: 1})
	racestest.ExpectEqual(t, "races of the next search", idsOf(next), []string{want})
}
