package search

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// replayKnownRaces asks which races of the memory the selected tests still have. reference is the run without faults.
func (rc *recall) replayKnownRaces(t *loop.T, reference *suite.SuiteResult) {
	skipsItself := func(name string) bool {
		test := reference.Test(name)
		return test != nil && test.State == wire.Skipped
	}
	var replays []loop.Task
	for _, known := range rc.kept {
		schedule := known.Race.Schedule
		if !rc.selects(schedule, reference) {
			isOutsidePlan := func(key planning.TrialKey) bool { return !slices.Contains(rc.share, key) }
			rc.memory.Forget(slices.DeleteFunc(slices.Clone(known.Trials), isOutsidePlan)) // these show the race in a selected test
			continue
		}
		replays = append(replays, func(t *loop.T) { rc.replayKnownRace(t, known, schedule.WithoutTests(skipsItself)) })
	}
	t.All(replays...)
}

// selects reports whether the user's filters leave all tests of a schedule, and whether its last test passes without faults.
// That test may also be a subtest that only a fault starts, unless a filter could exclude it.
func (rc *recall) selects(schedule races.Schedule, reference *suite.SuiteResult) bool {
	s := rc.search
	hasBegun := func(e races.FaultedTest) bool { return reference.Test(e.Name) != nil }
	last := schedule.Last().Name
	earlier := schedule.Entries[:len(schedule.Entries)-1]
	mayStartLater := len(earlier) > 0 && !s.isInReference[last] && s.Suite.Filters() == nil && s.runner.Fatal == nil
	isLastSelected := s.rounds.IsSearched(last) || s.isUnvaried[last] || mayStartLater
	return runquery.HoldsForAll(earlier, hasBegun) && isLastSelected
}

// replayKnownRace runs the schedule of a known race. If that fails as before and the race is current, the race enters the report
// as it is. Any other failure is analysed like that of a round.
func (rc *recall) replayKnownRace(t *loop.T, known memory.KnownRace, schedule races.Schedule) {
	s := rc.search
	runner := s.runner.For(races.OfKnownRaces)
	r := runner.One(t, s.Suite.Case(schedule.Seed, schedule.Plan()))
	if r == nil {
		return
	}
	if !r.HasVerdict() {
		s.runner.AccountFor(r)
		denyVerdict(s, "the replay of %s, which an earlier search has found, has no verdict: %s", known.Race.ID, r.Detail)
		return
	}
	of := planning.SearchRound{Number: max(known.Race.First, 1), Seed: schedule.Seed, Plan: schedule.Plan(), Kind: kinds.Of(schedule).Name(), IsKnown: true}
	of.IsNarrowed = len(r.Order) == 0 // a search leaves out Go tests, but never reorders them
	test := failingAgain(&known.Race, r)
	isCurrent := rc.memory.IsCurrent(known) && known.Race.Kubernetes == r.Kubernetes.Version
	switch {
	case test != nil && isCurrent:
		rc.adopt(known, newSuspect(of, r, test, false))
		rc.failed = append(rc.failed, failedTrials{known.Trials, []string{races.SiteOf(test.Test, test.Failure)}})
	case test != nil && known.Race.IsUnfinished, needsItsFaults(t, runner, schedule, r):
		rc.memory.Forget(known.Trials) // they show which other tests the race still fails
		s.examine(t, of, r)
	case t.Stopped():
		return
	default:
		rc.notePass(known)
		return
	}
	rc.drop(known)
}

// notePass takes a known race whose schedule has passed. Another delay may still show the race, so its trials are due again.
func (rc *recall) notePass(known memory.KnownRace) {
	rc.memory.Forget(known.Trials)
	rc.drop(known)
	if later, isKept := known.AfterPass(); isKept {
		rc.kept = append(rc.kept, later)
	}
}

func (rc *recall) drop(known memory.KnownRace) {
	rc.kept = slices.DeleteFunc(slices.Clone(rc.kept), func(other memory.KnownRace) bool { return other.Race.ID == known.Race.ID })
}

// failingAgain returns the race's test with its failure in a run, or nil if that failure is not the race's.
func failingAgain(race *races.Race, r *suite.SuiteResult) *suite.TestRun {
	test := r.Test(race.Schedule.Last().Name)
	if test == nil {
		return nil
	}
	if analysis.SameFailure(test.Failure, &race.Failure) {
		return test
	}
	for _, detected := range r.DataRaces {
		if analysis.SameFailure(detected.Failure, &race.Failure) {
			failing := *test
			failing.Failure = detected.Failure
			return &failing
		}
	}
	return nil
}

// needsItsFaults reports whether a schedule has failed in its run r, and not because its test now builds on one that it lacks.
func needsItsFaults(t *loop.T, runner *analysis.SuiteRunner, schedule races.Schedule, r *suite.SuiteResult) bool {
	name := schedule.Last().Name
	if r.Test(name) == nil {
		return false
	}
	if !runquery.FailsIn(r, name) {
		return len(r.DataRaces) > 0
	}
	if len(schedule.Faults()) == 0 {
		return true
	}
	plain := runner.One(t, runner.Suite.Case(runner.Suite.Seed, races.Schedule{Entries: schedule.Entries}.WithoutFaults().Plan()))
	return plain != nil && !runquery.FailsIn(plain, name)
}

// adopt enters a race without an analysis, and lets the backlog recognize its repeats as it would after one.
func (rc *recall) adopt(known memory.KnownRace, found *suspect) {
	s, race := rc.search, known.Race
	race.SetFailure(found.Test.Failure)
	race.Runs = 1
	s.Races = append(s.Races, &race)
	for _, site := range append(slices.Clip(known.Sites), races.SiteOf(race.Test, &race.Failure)) {
		s.explained[site] = cmp.Or(s.explained[site], &race)
	}
	s.analysed[found.line]++
	s.analysed[found.symptom]++
	s.noteTrigger(found, found.places)
	if trigger, isWhole := provenTriggerOf(race.ID, race.Schedule, found.Test, found.places); isWhole {
		s.proven = append(s.proven, trigger)
	}
	if s.options.Found != nil {
		s.options.Found(s.Suite, &race)
	}
}
