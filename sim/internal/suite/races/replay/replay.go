package replay

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Replayed is what has become of a saved schedule.
type Replayed struct {
	Outcome similar.ReplayStatus
	// Failure and Schedule are set for the outcomes Fails, FailsNearby and FailsAnyway.
	Failure  *wire.FailedAssertion
	Schedule races.Schedule
	similar.Attempts
	// Other, if set, is a failure of the saved schedule or of a similar one that has another cause.
	Other *wire.FailedAssertion
	// unexcused holds the races of those failures with another cause that a search would report, with their schedules.
	unexcused []*races.Race
	// Race is the saved race with the present names of its tests. Renamed lists those that have changed.
	Race    *races.Race
	Renamed []RenamedTest
	// Missing is set for the outcome Absent, unless Lacks or NeedsDetector is.
	Missing MissingTest
	// Lacks holds the missing capabilities that the replay would need.
	Lacks capability.MissingSet
	// Violation is the finding that the replay of a probe shows. Its object, lines and rule may differ from the saved ones.
	Violation *races.Race
	// NotProbed says why the probe of the schedule has tested nothing, for the outcome Untested.
	NotProbed string
	// StuckBy explains why the run of the saved schedule has no verdict, for the outcome Inconclusive. It may be empty.
	StuckBy string
	// NeedsDetector reports that the race is a data race, and that the binary was built without -race.
	NeedsDetector bool
}

// Run runs a saved schedule. If that passes, it runs similar ones, up to jobs at a time, because any change to the code
// shifts times and numbers.
func Run(ctx context.Context, s *suite.BuiltSuite, saved *races.Race, run suite.CaseRunner, jobs int) (r Replayed, err error) {
	if saved.Failure.DataRace != nil && !s.DetectsDataRaces() {
		return Replayed{Race: saved, Outcome: similar.Absent, NeedsDetector: true}, nil
	}
	r.Race = saved
	one := &replayer{runner: analysis.NewRunner(s, symptom.RunnerFor(s, saved, run))}
	err = (&loop.Loop{Jobs: jobs}).Do(ctx, func(t *loop.T) { r = one.replay(t, saved) })
	if r.Outcome == similar.Passes && r.Lacks != nil { // a similar schedule has failed, and could not be judged
		r.Outcome = similar.Absent
	}
	return r, err
}

// A replayer makes the runs of one replay.
type replayer struct{ runner *analysis.SuiteRunner }

func (s *replayer) replay(t *loop.T, race *races.Race) Replayed {
	r := Replayed{Race: race}
	result := s.runner.One(t, s.runner.Suite.Case(race.Schedule.Seed, race.Schedule.Plan()))
	if result == nil {
		return r
	}
	if missing := race.Schedule.MissingForReplay(result); missing != nil && result.HasVerdict() {
		return r.lacking(missing)
	}
	if result.FailsForFocus() {
		if name, isIncomplete := notRun(race.Schedule, result); isIncomplete {
			r.Outcome = similar.Absent
			r.Missing = MissingTest{name, Unfocused}
			return r
		}
	}
	if !races.IsConclusive(result, race.Schedule) {
		r.StuckBy = result.Detail
		return r
	}
	if _, isIncomplete := notRun(race.Schedule, result); !isIncomplete {
		return s.judgeSaved(t, r, result)
	}
	whole := s.runner.Suite.Case(race.Schedule.Seed, &suite.FaultPlan{KeepsPassed: true})
	whole.Plan.SurveysStalls = race.Schedule.HasStalls()
	whole.Args = s.runner.Suite.ReplayArgs()
	f := follower{task: t, runner: s.runner, race: *race, whole: s.runner.One(t, whole)}
	if f.whole == nil {
		return r
	}
	f = f.follow()
	r.Race = &f.race
	r.Renamed = f.renamed
	saved := f.race.Schedule
	result = s.runner.One(t, s.runner.Suite.Case(saved.Seed, saved.Plan()))
	if !races.IsConclusive(result, saved) {
		return r
	}
	name, isIncomplete := notRun(saved, result)
	test := result.Test(saved.Last().Name)
	hasFailed := test != nil && test.Failure != nil
	if isIncomplete && !hasFailed {
		r.Outcome = similar.Absent
		r.Missing = f.explain(name)
		return r
	}
	r.Race.OtherSpecs = races.OtherSpecs(result.Order, saved)
	return s.judgeSaved(t, r, result)
}

func (r Replayed) failing(outcome similar.ReplayStatus, s races.Schedule, f *wire.FailedAssertion) Replayed {
	r.Outcome = outcome
	r.Schedule = s
	r.Failure = f
	return r
}

func (r Replayed) lacking(missing capability.MissingSet) Replayed {
	r.Outcome = similar.Absent
	r.Lacks = missing
	return r
}

// judgeSaved completes a replay. result is the run of the saved schedule, in which the test has passed or failed.
func (s *replayer) judgeSaved(t *loop.T, r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	if r.Race.Advice != "" {
		if conduct := symptom.AdviceIn(result, s.runner.Suite, r.Race); conduct != nil {
			return r.failing(similar.Fails, saved, conduct)
		}
		r.Outcome = similar.Passes
		return r
	}
	if saved.Probe != nil {
		return judgeSavedProbe(t, s, r, result)
	}
	s.runner.BoundBy(result)
	if failure := result.Test(saved.Last().Name).Failure; failure != nil {
		a := analysis.OfSchedule(t, s.runner, saved, result)
		outcome, counts := judgeSavedFailure(a, r.Race, failure)
		if missing := result.MissingToPass(); outcome == similar.FailsAnyway && missing != nil {
			return r.lacking(missing)
		}
		if counts {
			return r.failing(outcome, saved, failure)
		}
		if a.LacksResync {
			return r.lacking(capability.MissingSet{capability.Resync})
		}
		r.Other = failure
		r.noteUnexcused(a)
	}
	r.noteOtherTests(t, s.runner, saved, result)
	r.Unapplied = saved.Unapplied(result)
	if r.Race.IsTimeout {
		return judgeTimeout(t, s, r)
	}
	near, hasVerdict := kinds.Of(saved).Similar(analysis.OfSchedule(t, s.runner, saved, result), len(r.Unapplied) > 0)
	if !hasVerdict {
		return r
	}
	r = s.judgeSimilar(t, r, near)
	if r.Outcome != similar.Passes {
		return r
	}
	return s.judgeSleeps(t, r, result)
}

// judgeSavedFailure returns the outcome of a replay whose saved schedule has failed. counts is false if that failure is
// another one than the saved race.
func judgeSavedFailure(a *analysis.FailureAnalysis, race *races.Race, failure *wire.FailedAssertion) (outcome similar.ReplayStatus, counts bool) {
	saved := race.Schedule
	if failure.DataRace != nil {
		return similar.Fails, true
	}
	mayPassWithoutFaults := len(saved.Faults()) > 0 || race.Failure.DataRace != nil
	if mayPassWithoutFaults {
		plain := a.TestIn(a.Run(saved.WithoutFaults()))
		if plain.Failure != nil {
			return similar.FailsAnyway, true
		}
	}
	if race.Failure.DataRace != nil { // the data race is gone, and the failure is another one
		return similar.Fails, false
	}
	if !saved.HasErrors() || race.IsOutsideTests {
		return similar.Fails, true
	}
	v := classify.Decide(a, classify.Suspected)
	return similar.Fails, !v.ClearsController() || a.IsCutShort
}

// recognizes reports whether the failure of a similar schedule may be the saved race. It may make further runs.
func (r Replayed) recognizes(a *analysis.FailureAnalysis, v analysis.ControlVerdict) bool {
	if a.IsCutShort || v.Excuse != "" {
		return false
	}
	found := cause.RaceOf(a, v)
	if found.Identity().Matches(r.Race.ID, r.Race.Test.Name) {
		return true
	}
	// A fix that does not work may still have changed the lines that the ID digests.
	if len(r.Unapplied) == 0 && !races.FailsInSavedFile(a.Failing.Failure, &r.Race.Failure) {
		return false
	}
	if r.Race.MayHaveClass(found.Class) {
		return true
	}
	return classify.Decide(a, classify.Pinpointed).Class == r.Race.Class // the saved class may be that of a deeper rule
}
