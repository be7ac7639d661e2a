package races

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A Replayed is what has become of a saved schedule.
type Replayed struct {
	Outcome nearby.ReplayStatus
	// Failure and Schedule are set for the outcomes Fails, FailsNearby and FailsAnyway.
	Failure  *wire.FailedAssertion
	Schedule Schedule
	nearby.Attempts
	// Other, if set, is a failure of the saved schedule or of a similar one that has another cause.
	Other *wire.FailedAssertion
	// Race is the saved race with the present names of its tests. Renamed lists those that have changed.
	Race    *Race
	Renamed []RenamedTest
	// Missing is set for the outcome Absent, unless Lacks or NeedsDetector is.
	Missing MissingTest
	// Lacks holds the missing capabilities that the replay would need.
	Lacks capability.MissingSet
	// Violation is the finding that the replay of a probe shows. Its object, lines and rule may differ from the saved ones.
	Violation *Race
	// NotProbed says why the probe of the schedule has tested nothing, for the outcome Untested.
	NotProbed string
	// NeedsDetector reports that the race is a data race, and that the binary was built without -race.
	NeedsDetector bool
}

// Replay runs a saved schedule. If that passes, it runs similar ones, because any change to the code shifts times and
// numbers. It uses the options Run and Jobs.
func Replay(ctx context.Context, s *BuiltSuite, saved *Race, o Options) (r Replayed, err error) {
	if saved.Failure.DataRace != nil && !s.DetectsDataRaces() {
		return Replayed{Race: saved, Outcome: nearby.Absent, NeedsDetector: true}, nil
	}
	o.Run = s.RunnerFor(saved, o.Run)
	r.Race = saved
	err = (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) { r = newSearch(s, o).replay(t, saved) })
	return r, err
}

func (s *search) replay(t *loop.T, race *Race) Replayed {
	r := Replayed{Race: race}
	result := s.runner.One(t, s.Suite.Case(race.Schedule.Seed, race.Schedule.Plan()))
	if result == nil {
		return r
	}
	if missing := race.Schedule.MissingForReplay(result); missing != nil && result.HasVerdict() {
		return r.lacking(missing)
	}
	if result.FailsForFocus() {
		if name, isIncomplete := race.Schedule.notRun(result); isIncomplete {
			r.Outcome = nearby.Absent
			r.Missing = MissingTest{name, Unfocused}
			return r
		}
	}
	if !isConclusive(result, race.Schedule) {
		return r
	}
	if _, isIncomplete := race.Schedule.notRun(result); !isIncomplete {
		return s.judgeSaved(t, r, result)
	}
	whole := s.Suite.Case(race.Schedule.Seed, &suite.FaultPlan{KeepsPassed: true})
	whole.Plan.SurveysStalls = race.Schedule.hasStalls()
	whole.Args = s.Suite.ReplayArgs()
	f := follower{task: t, search: s, race: *race, whole: s.runner.One(t, whole)}
	if f.whole == nil {
		return r
	}
	f = f.follow()
	r.Race = &f.race
	r.Renamed = f.renamed
	saved := f.race.Schedule
	result = s.runner.One(t, s.Suite.Case(saved.Seed, saved.Plan()))
	if !isConclusive(result, saved) {
		return r
	}
	name, isIncomplete := saved.notRun(result)
	test := result.Test(saved.Last().Name)
	hasFailed := test != nil && test.Failure != nil
	if isIncomplete && !hasFailed {
		r.Outcome = nearby.Absent
		r.Missing = f.explain(name)
		return r
	}
	r.Race.OtherSpecs = otherSpecs(result.Order, saved)
	return s.judgeSaved(t, r, result)
}

// isConclusive reports whether a run, which may be nil, has a verdict, and no other failure has kept the last test of its
// schedule from running.
func isConclusive(r *suite.SuiteResult, s Schedule) bool {
	if r == nil || !r.HasVerdict() {
		return false
	}
	if test := r.Test(s.Last().Name); test != nil && test.State != wire.Skipped {
		return test.Failure != nil || test.State == wire.Passed
	}
	return r.Passed() && !slices.ContainsFunc(r.Tests, func(other *suite.TestRun) bool { return other.Failure != nil })
}

func (r Replayed) failing(outcome nearby.ReplayStatus, s Schedule, f *wire.FailedAssertion) Replayed {
	r.Outcome = outcome
	r.Schedule = s
	r.Failure = f
	return r
}

func (r Replayed) lacking(missing capability.MissingSet) Replayed {
	r.Outcome = nearby.Absent
	r.Lacks = missing
	return r
}

// judgeSaved completes a replay. result is the run of the saved schedule, in which the test has passed or failed.
func (s *search) judgeSaved(t *loop.T, r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	if r.Race.Advice != "" {
		if conduct := adviceIn(result, s.Suite, r.Race); conduct != nil {
			return r.failing(nearby.Fails, saved, conduct)
		}
		r.Outcome = nearby.Passes
		return r
	}
	if saved.Probe != nil {
		return judgeSavedProbe(t, s, r, result)
	}
	s.runner.BoundBy(result)
	if failure := result.Test(saved.Last().Name).Failure; failure != nil {
		a := s.analysisOf(t, saved, result)
		outcome, counts := a.judgeSavedFailure(r.Race, failure)
		if counts {
			return r.failing(outcome, saved, failure)
		}
		r.Other = failure
	}
	if missing := result.Missing.Among(saved.neededForSimilar()...); missing != nil {
		return r.lacking(missing)
	}
	r.Unapplied = saved.Unapplied(result)
	if r.Race.IsTimeout {
		return judgeTimeout(t, s, r)
	}
	if saved.HasClockFaults() {
		surveyed := s.analysisOf(t, saved, result).surveyed(saved.withoutFaults())
		if !isConclusive(surveyed, saved) || surveyed.Tests == nil {
			return r
		}
		return s.judgeSimilar(t, r, similarClockFaults(saved, surveyed))
	}
	if saved.hasOnlyStalls() {
		surveyed := s.analysisOf(t, saved, result).surveyed(saved)
		if !isConclusive(surveyed, saved) || surveyed.Tests == nil {
			return r
		}
		return s.judgeSimilar(t, r, similarStalls(saved, surveyed, len(r.Unapplied) > 0))
	}
	return s.judgeSimilar(t, r, similarSchedules(saved, result, len(r.Unapplied) > 0))
}

// judgeSavedFailure returns the outcome of a replay whose saved schedule has failed. counts is false if that failure is
// another one than the saved race.
func (a *analysis) judgeSavedFailure(race *Race, failure *wire.FailedAssertion) (outcome nearby.ReplayStatus, counts bool) {
	saved := race.Schedule
	if failure.DataRace != nil {
		return nearby.Fails, true
	}
	mayPassWithoutFaults := len(saved.Faults()) > 0 || race.Failure.DataRace != nil
	if mayPassWithoutFaults {
		plain := a.testIn(a.run(saved.withoutFaults()))
		if plain.Failure != nil {
			return nearby.FailsAnyway, true
		}
	}
	if race.Failure.DataRace != nil { // the data race is gone, and the failure is another one
		return nearby.Fails, false
	}
	if !saved.hasErrors() {
		return nearby.Fails, true
	}
	v := a.judge()
	return nearby.Fails, !v.clearsController() || a.isCutShort
}

// recognizes reports whether the failure of a similar schedule may be the saved race. It may make further runs.
func (r Replayed) recognizes(a *analysis, v verdict) bool {
	if a.isCutShort || v.excuse != "" {
		return false
	}
	found := a.race(v)
	if found.ID == r.Race.ID {
		return true
	}
	// A fix that does not work may still have changed the lines that the ID digests.
	if len(r.Unapplied) == 0 && !failsInSavedFile(a.failing.Failure, &r.Race.Failure) {
		return false
	}
	if r.Race.mayHaveClass(found.Class) {
		return true
	}
	pinpoint(a, found) // the saved class may be one that pinpoint has corrected
	return found.Class == r.Race.Class
}

// mayHaveClass reports whether a failure of some class may be the saved race. Another stall may decide what the saved one has not.
func (r *Race) mayHaveClass(class RaceClass) bool {
	if r.Class == ControllerBug && class == Undecided && !changesTiming(r.Schedule) { // only pinpoint decides the class of a map loop
		return true
	}
	if r.Class == class {
		return true
	}
	mayBeDecidedLater := r.IsUnfinished || r.Schedule.hasOnlyStalls()
	return r.Class == Undecided && mayBeDecidedLater
}

// analysisOf returns the analysis of a schedule that needs no shrinking. Its last test has failed in the run r.
func (s *search) analysisOf(t *loop.T, schedule Schedule, r *suite.SuiteResult) *analysis {
	a := newAnalysis(t, s, &suspect{test: r.Test(schedule.Last().Name)})
	a.schedule, a.result, a.failing = schedule, r, a.suspect.test
	return a
}

// Unapplied returns the points of the faults that a run of the schedule has not come to.
func (s Schedule) Unapplied(r *suite.SuiteResult) (points []string) {
	for _, e := range s.Entries {
		for _, f := range e.Faults {
			if t := r.Test(e.Name); t == nil || !slices.Contains(t.Faults, f) {
				points = append(points, f.Point)
			}
		}
	}
	return points
}
