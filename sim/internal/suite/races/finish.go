package races

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// unfinishedRace returns a race without an ID that holds what Finish needs.
func unfinishedRace(s *search, test wire.Test, f *wire.FailedAssertion, schedule Schedule) *Race {
	r := &Race{Class: Undecided, Test: test, Schedule: schedule, Cause: f.Place, IsUnfinished: true, SearchSeed: s.Suite.Seed}
	r.SetFailure(f)
	r.Kubernetes = s.Kubernetes[len(s.Kubernetes)-1].Version
	r.OtherSpecs = otherSpecs([][]string{s.Specs}, schedule)
	return r
}

// Finish analyses an unfinished race. The suite must have the seed of the search. The report has either the finished
// race, whose ID may differ, or the failure among Excused or Unrepeatable. It has neither after an interrupt, if the
// schedule passes, if the binary lacks a capability, or if the test now fails in a plain run.
// Finish uses the options Run and Jobs.
func Finish(ctx context.Context, built *BuiltSuite, race *Race, o Options) (*SuiteReport, error) {
	s := newSearch(built, o)
	o.Run = built.RunnerFor(race, o.Run)
	seeker := newSearch(built, o)
	err := (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) {
		r := runSchedule(t, seeker, race.Schedule)
		test := r.Test(race.Schedule.Last().Name)
		if test == nil || test.Failure == nil || !r.HasVerdict() {
			return
		}
		if MissingForSearch(r) != nil || r.Missing.Among(race.Schedule.neededForSimilar()...) != nil { // a bug might be excused
			return
		}
		s.runner.BoundBy(r)
		switch {
		case race.Advice != "":
			s.runner = s.runner.Through(func(run CaseRunner) CaseRunner { return built.RunnerFor(race, run) })
			finishAdvice(t, s, race, r)
		case race.Failure.DataRace == nil:
			finishFailure(t, s, race.Schedule, r)
		case test.Failure.DataRace != nil:
			found := suspectOf(race.Schedule, r)
			found.isUnprovoked = true
			s.settleDataRace(t, found)
		}
	})
	if ctx.Err() != nil {
		return &SuiteReport{Suite: built}, err
	}
	return &s.SuiteReport, err
}

// runSchedule returns an empty result if the search has ended.
func runSchedule(t *loop.T, s *search, schedule Schedule) *suite.SuiteResult {
	if r := s.runner.One(t, s.Suite.Case(schedule.Seed, schedule.Plan())); r != nil {
		return r
	}
	return &suite.SuiteResult{}
}

// suspectOf returns the failure of a schedule's last test in the run r.
func suspectOf(schedule Schedule, r *suite.SuiteResult) *suspect {
	found := newSuspect(round{seed: schedule.Seed, plan: schedule.Plan()}, r, r.Test(schedule.Last().Name), false)
	found.isUnprovoked = false
	return found
}

func failsIn(r *suite.SuiteResult, name string) bool {
	test := r.Test(name)
	return test != nil && test.Failure != nil
}

// finishFailure analyses the failure in r, the run of a schedule. It first finds out what a search knows from its
// reference run: which tests pass without faults.
func finishFailure(t *loop.T, s *search, schedule Schedule, r *suite.SuiteResult) {
	name := schedule.Last().Name
	reference := runSchedule(t, s, Schedule{Seed: s.Suite.Seed, Entries: schedule.Entries}.withoutFaults())
	if failsIn(reference, name) { // either the order of these tests is the cause, or the test is broken
		reference = s.runner.Reference(t, s.Suite.Case(s.Suite.Seed, &suite.FaultPlan{}))
		if reference == nil || reference.Test(name) == nil || failsIn(reference, name) {
			return
		}
	}
	found := suspectOf(schedule, r)
	found.isNarrowed = len(r.Order) == 0 // a search leaves out Go tests, but never reorders them
	for _, test := range testsThatRan(reference) {
		if test.Failure != nil {
			continue
		}
		s.rounds.subjects = append(s.rounds.subjects, &subject{name: test.Name, parents: test.Parents})
		if test.Name != name && failsIn(r, test.Name) {
			found.followsFailure = true
			found.earlierFailure = r.Test(test.Name).Failure.Place
		}
	}
	s.settle(t, found)
}

// finishAdvice shrinks the schedule of advice, whose run is whole. Any of its tests may have caused the conduct, so the
// last one may go too.
func finishAdvice(t *loop.T, s *search, race *Race, whole *suite.SuiteResult) {
	if adviceIn(whole, s.Suite, race) == nil {
		return
	}
	fewest := race.Schedule
	result := whole
	faults.Fewest(testsThatRan(whole), func(some []*suite.TestRun) bool {
		if len(some) == 0 {
			return false
		}
		schedule := race.Schedule.withEntries(entriesFor(some, whole))
		r := runSchedule(t, s, schedule)
		suffices := r.HasVerdict() && adviceIn(r, s.Suite, race) != nil && failsIn(r, schedule.Last().Name)
		if suffices {
			fewest = schedule
			result = r
		}
		return suffices
	})
	found := suspectOf(fewest, result)
	found.isUnprovoked = true // the conduct counts even if it needs no fault
	a := newAnalysis(t, s, found)
	repeats := a.shrink()
	if repeats {
		s.add(a, &Race{ID: race.ID, Class: race.Class, Advice: race.Advice, Kubernetes: race.Kubernetes, Test: a.failing.Test, Cause: a.failing.Failure.Place})
	}
}

// maxSimilarIfUnfinished bounds the similar schedules of a race that was not shrunk. Each may run the whole suite.
const maxSimilarIfUnfinished = 24

// affordable returns the similar schedules of a race that a replay runs. The last ones vary the test that fails.
func affordable(near []Schedule, race *Race) []Schedule {
	if race.IsUnfinished && len(near) > maxSimilarIfUnfinished {
		const half = maxSimilarIfUnfinished / 2
		return slices.Concat(near[:half], near[len(near)-half:])
	}
	return near
}
