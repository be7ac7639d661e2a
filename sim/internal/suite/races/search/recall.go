package search

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// This file lets a search continue where earlier ones have ended, and records how far it has come itself.

// A recall connects a search with the memory of its suite.
type recall struct {
	search *suiteSearch
	memory *memory.SearchMemory
	// share holds the planned trials that belong to this shard.
	share []planning.TrialKey
	// failed holds the trials that count as tried only once their failures have an answer.
	failed []failedTrials
	// kept holds the known races that stay in the memory although this search does not report them.
	kept []memory.KnownRace
}

// failedTrials are the trials of a run in which tests have failed. Each site is a races.SiteOf.
type failedTrials struct {
	keys  []planning.TrialKey
	sites []string
}

// drawsPerShard keeps the random faults of the shards apart.
const drawsPerShard = 1_000_000

// newRecall counts a search in its memory, and makes its rounds follow those of the earlier searches.
func newRecall(s *suiteSearch, m *memory.SearchMemory) *recall {
	m.Searches++
	s.rounds.earlier = m.Rounds
	s.rounds.FirstDraw = uint64(max(s.options.Shard-1, 0)) * drawsPerShard
	return &recall{search: s, memory: m, kept: m.Races}
}

// plan notes the trials of a test. Shards divide them by their keys, so that their shares are disjoint whatever each remembers.
func (rc *recall) plan(keys []planning.TrialKey) {
	o := rc.search.options
	for _, key := range keys {
		if o.Shards == 0 || int(uint64(key)>>32)%o.Shards == o.Shard-1 {
			rc.share = append(rc.share, key)
		}
	}
}

// resume replays the known races, and lets the rounds begin with the trials that are due. reference is the run without faults.
func (rc *recall) resume(t *loop.T, reference *suite.SuiteResult) {
	rc.memory.NoteVariables(reference.ReadVariables)
	rc.replayKnownRaces(t, reference)
	rc.search.rounds.follow(rc.cohorts())
}

// cohorts returns the trials in the order in which they are due. The replay of a known race stands for the trials that show it.
func (rc *recall) cohorts() []memory.Cohort {
	isReplayed := map[planning.TrialKey]bool{}
	for _, f := range rc.failed {
		for _, key := range f.keys {
			isReplayed[key] = true
		}
	}
	return rc.memory.Cohorts(slices.DeleteFunc(slices.Clone(rc.share), func(key planning.TrialKey) bool { return isReplayed[key] }))
}

// noteTrials records the trials that a test has had in a run. A run that gives the search no verdict leaves its trials due,
// because the next search would otherwise pass without them.
func (rc *recall) noteTrials(keys []planning.TrialKey, test *suite.TestRun, run *suite.SuiteResult) {
	failures := slices.DeleteFunc(slices.Clone(run.Tests), func(other *suite.TestRun) bool { return other.Failure == nil })
	failsOutsideTests := run.ExitCode != 0 && len(failures)+len(run.DataRaces) == 0
	if !run.HasVerdict() || failsOutsideTests {
		rc.memory.Forget(keys)
		return
	}
	var sites []string
	for _, other := range failures {
		if other == test || rc.mayFailForOthers(other) {
			sites = append(sites, races.SiteOf(other.Test, other.Failure))
		}
	}
	for _, detected := range run.DataRaces {
		sites = append(sites, races.SiteOf(test.Test, detected.Failure))
	}
	if sites == nil {
		rc.memory.MarkTried(keys)
	} else {
		rc.failed = append(rc.failed, failedTrials{keys, sites})
	}
}

// mayFailForOthers reports whether the failure of a test may come from the trial of any other, because it has no trial of its
// own: a set-up, a clean-up or an unvaried subtest.
func (rc *recall) mayFailForOthers(test *suite.TestRun) bool {
	s := rc.search
	return !s.rounds.IsSearched(test.Name) && !s.knowledge.IsBroken[test.Test]
}

// conclude updates the memory from the finished report.
func (rc *recall) conclude() {
	s := rc.search
	m := rc.memory
	trialsOfRace := map[string][]planning.TrialKey{}
	for _, f := range rc.failed {
		if slices.ContainsFunc(f.sites, rc.lacksAnswer) {
			m.Forget(f.keys)
			continue
		}
		m.MarkTried(f.keys)
		for _, site := range f.sites {
			if race := s.explained[site]; race != nil {
				trialsOfRace[race.ID] = append(trialsOfRace[race.ID], f.keys...)
			}
		}
	}
	sitesOfRace := map[string][]string{}
	for _, site := range slices.Sorted(maps.Keys(s.explained)) {
		id := s.explained[site].ID
		sitesOfRace[id] = append(sitesOfRace[id], site)
	}
	m.Races = nil
	for _, race := range rc.failuresToRemember() {
		m.Races = append(m.Races, m.KnownRaceOf(race, sitesOfRace[race.ID], trialsOfRace[race.ID]))
	}
	for _, known := range rc.kept {
		isFoundAgain := slices.ContainsFunc(m.Races, func(own memory.KnownRace) bool { return own.Race.ID == known.Race.ID })
		if !isFoundAgain {
			m.Races = append(m.Races, known)
		}
	}
	s.Progress = races.PlanProgress{Searches: m.Searches, EarlierRounds: m.Rounds}
	s.Progress.Covered, s.Progress.Current = m.CountTried(rc.share)
	m.Rounds += s.Rounds
}

// lacksAnswer reports whether the failures at a site are neither a finished race nor excused.
func (rc *recall) lacksAnswer(site string) bool {
	s := rc.search
	if race := s.explained[site]; race != nil {
		return race.IsUnfinished
	}
	return !slices.ContainsFunc(s.Excused, func(f races.Failed) bool { return races.SiteOf(f.Test, &f.Failure) == site })
}

// failuresToRemember returns the races of failing tests, and the failures whose analysis the next search should finish.
func (rc *recall) failuresToRemember() []*races.Race {
	s := rc.search
	all := slices.DeleteFunc(slices.Clone(s.Races), func(r *races.Race) bool { return !races.IsOfFailingTest(r) })
	for _, f := range s.Unsettled {
		if f.Race != nil {
			all = append(all, f.Race)
		}
	}
	return all
}
