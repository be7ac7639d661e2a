package search

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/shrink"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// unfinishedRace returns a race without an ID that holds what Finish needs.
func unfinishedRace(s *suiteSearch, test wire.Test, f *wire.FailedAssertion, schedule races.Schedule) *races.Race {
	r := &races.Race{Class: races.Undecided, Test: test, Schedule: schedule, Cause: f.Place, IsUnfinished: true, SearchSeed: s.Suite.Seed}
	r.SetFailure(f)
	r.Kubernetes = s.Kubernetes[len(s.Kubernetes)-1].Version
	r.OtherSpecs = races.OtherSpecs([][]string{s.Specs}, schedule)
	return r
}

// Finish analyses an unfinished race. The suite must have the seed of the search. The report has either the finished
// race, whose ID may differ, or the failure among Excused or Unrepeatable. It has neither after an interrupt, if the
// schedule passes, if the binary lacks a capability, or if the test now fails in a plain run.
// Finish uses the options Run and Jobs.
func Finish(ctx context.Context, built *suite.BuiltSuite, race *races.Race, o Options) (*races.SuiteReport, error) {
	s := newSearch(built, o)
	o.Run = symptom.RunnerFor(built, race, o.Run)
	seeker := newSearch(built, o)
	err := (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) {
		r := runSchedule(t, seeker, race.Schedule)
		test := r.Test(race.Schedule.Last().Name)
		if test == nil || test.Failure == nil || !r.HasVerdict() {
			return
		}
		if races.MissingForSearch(r) != nil {
			return
		}
		s.runner.BoundBy(r)
		switch {
		case race.IsOutsideTests:
			finishOutsideTests(t, s, race)
		case race.Advice != "":
			s.runner = s.runner.Through(func(run suite.CaseRunner) suite.CaseRunner { return symptom.RunnerFor(built, race, run) })
			finishAdvice(t, s, race, r)
		case race.Failure.DataRace == nil:
			finishFailure(t, s, race.Schedule, r)
		case test.Failure.DataRace != nil:
			found := suspectOf(race.Schedule, r)
			found.IsUnprovoked = true
			s.settleDataRace(t, found)
		}
	})
	if ctx.Err() != nil {
		return &races.SuiteReport{Suite: built}, err
	}
	return &s.SuiteReport, err
}

// runSchedule returns an empty result if the search has ended.
func runSchedule(t *loop.T, s *suiteSearch, schedule races.Schedule) *suite.SuiteResult {
	if r := s.runner.One(t, s.Suite.Case(schedule.Seed, schedule.Plan())); r != nil {
		return r
	}
	return &suite.SuiteResult{}
}

// suspectOf returns the failure of a schedule's last test in the run r.
func suspectOf(schedule races.Schedule, r *suite.SuiteResult) *suspect {
	found := newSuspect(planning.SearchRound{Seed: schedule.Seed, Plan: schedule.Plan()}, r, r.Test(schedule.Last().Name), false)
	found.IsUnprovoked = false
	return found
}

// finishFailure analyses the failure in r, the run of a schedule. It first finds out what a search knows from its
// reference run: which tests pass without faults.
func finishFailure(t *loop.T, s *suiteSearch, schedule races.Schedule, r *suite.SuiteResult) {
	name := schedule.Last().Name
	reference := runSchedule(t, s, races.Schedule{Seed: s.Suite.Seed, Entries: schedule.Entries}.WithoutFaults())
	if runquery.FailsIn(reference, name) { // either the order of these tests is the cause, or the test is broken
		reference = s.runner.Reference(t, s.Suite.Case(s.Suite.Seed, &suite.FaultPlan{}))
		if reference == nil || reference.Test(name) == nil || runquery.FailsIn(reference, name) {
			return
		}
	}
	found := suspectOf(schedule, r)
	found.IsNarrowed = len(r.Order) == 0 // a search leaves out Go tests, but never reorders them
	for _, test := range runquery.TestsThatRan(reference) {
		if test.Failure != nil {
			continue
		}
		s.knowledge.IsSearched[test.Name] = true
		if test.Name != name && runquery.FailsIn(r, test.Name) {
			found.FollowsFailure = true
			found.earlierFailure = r.Test(test.Name).Failure.Place
		}
	}
	s.settle(t, found)
}

// finishAdvice shrinks the schedule of advice, whose run is whole. Any of its tests may have caused the conduct, so the
// last one may go too.
func finishAdvice(t *loop.T, s *suiteSearch, race *races.Race, whole *suite.SuiteResult) {
	if symptom.AdviceIn(whole, s.Suite, race) == nil {
		return
	}
	fewest := race.Schedule
	result := whole
	faults.Fewest(runquery.TestsThatRan(whole), func(some []*suite.TestRun) bool {
		if len(some) == 0 {
			return false
		}
		schedule := race.Schedule.WithEntries(runquery.EntriesFor(some, whole))
		r := runSchedule(t, s, schedule)
		suffices := r.HasVerdict() && symptom.AdviceIn(r, s.Suite, race) != nil && runquery.FailsIn(r, schedule.Last().Name)
		if suffices {
			fewest = schedule
			result = r
		}
		return suffices
	})
	found := suspectOf(fewest, result)
	found.IsUnprovoked = true // the conduct counts even if it needs no fault
	a := s.analysisFor(t, found)
	repeats := shrink.Minimize(a)
	if repeats {
		s.add(a, &races.Race{ID: race.ID, Class: race.Class, Advice: race.Advice, Kubernetes: race.Kubernetes, Test: a.Failing.Test, Cause: a.Failing.Failure.Place})
	}
}
