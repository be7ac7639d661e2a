package replay

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxSimilarIfUnfinished bounds the similar schedules of a race that was not shrunk. Each may run the whole suite.
const maxSimilarIfUnfinished = 24

// affordable returns the similar schedules of a race that a replay runs. The last ones vary the test that fails.
func affordable(near []races.Schedule, race *races.Race) []races.Schedule {
	if race.IsUnfinished && len(near) > maxSimilarIfUnfinished {
		const half = maxSimilarIfUnfinished / 2
		return slices.Concat(near[:half], near[len(near)-half:])
	}
	return near
}

// judgeSimilar completes a replay whose saved schedule has not shown the race.
func (s *replayer) judgeSimilar(t *loop.T, r Replayed, near []races.Schedule) Replayed {
	attempts := similar.Try(r.Unapplied, &suiteSchedules{task: t, runner: s.runner, replayed: &r, left: affordable(near, r.Race)})
	r.Attempts = attempts
	r.Outcome = attempts.Status()
	return r
}

// suiteSchedules implements similar.SimilarSchedules for a saved race.
type suiteSchedules struct {
	task   *loop.T
	runner *analysis.SuiteRunner
	// replayed gets the failures that the runs show.
	replayed *Replayed
	left     []races.Schedule
}

// Next returns all schedules at once, because none depends on the run of another.
func (s *suiteSchedules) Next() []races.Schedule {
	all := s.left
	s.left = nil
	return all
}

// Run returns nil for each run that an interrupt has ended.
func (s *suiteSchedules) Run(all []races.Schedule) (results []*suite.SuiteResult) {
	var cases []loop.Case
	for _, schedule := range all {
		cases = append(cases, s.runner.Case(s.task, s.runner.Suite.Case(schedule.Seed, schedule.Plan())))
	}
	for _, ran := range s.task.Run(cases...) {
		results = append(results, s.runner.ResultOf(s.task, ran))
	}
	return results
}

// LongestDelay implements similar.SimilarSchedules.
func (s *suiteSchedules) LongestDelay(schedule races.Schedule) time.Duration {
	return schedule.LongestDelay()
}

// Judge implements similar.SimilarSchedules.
func (s *suiteSchedules) Judge(schedule races.Schedule, result *suite.SuiteResult) similar.Sighting {
	if result == nil {
		return similar.Interrupted
	}
	hangsOutsideTests := result.Ending == suite.TimedOut && len(result.EndedBy) == 0
	if !result.HasVerdict() || hangsOutsideTests {
		return similar.Stuck
	}
	s.replayed.noteOtherTests(s.task, s.runner, schedule, result)
	test := result.Test(schedule.Last().Name)
	if test == nil || test.State == wire.Skipped { // an earlier test has failed
		return similar.Irrelevant
	}
	sighting := similar.LacksBug
	if test.Failure != nil {
		sighting = s.judgeFailure(schedule, result, test.Failure)
	}
	if sighting == similar.ShowsBug {
		s.replayed.Schedule = schedule
		s.replayed.Failure = test.Failure
	}
	hasFault := len(schedule.Unapplied(result)) < len(schedule.Faults())
	if sighting == similar.LacksBug && len(s.replayed.Unapplied) > 0 && !hasFault { // another seed alone replaces no fault
		return similar.Irrelevant
	}
	return sighting
}

// judgeFailure decides whether the failure of a similar schedule is the saved race.
func (s *suiteSchedules) judgeFailure(schedule races.Schedule, result *suite.SuiteResult, failure *wire.FailedAssertion) similar.Sighting {
	if failure.DataRace != nil {
		return similar.ShowsBug
	}
	a := analysis.OfSchedule(s.task, s.runner, schedule, result)
	if s.replayed.Race.IsOutsideTests {
		if classify.ExceedsSuiteLimit(a) {
			return similar.LacksBug
		}
		return similar.ShowsBug
	}
	if s.replayed.Race.Failure.DataRace != nil {
		s.replayed.Other = failure
		s.replayed.noteUnexcused(a)
		return similar.LacksBug
	}
	v := classify.Decide(a, classify.Suspected).ControlVerdict
	isSaved := s.replayed.recognizes(a, v)
	switch {
	case a.IsCutShort:
		return similar.Interrupted
	case isSaved:
		return similar.ShowsBug
	case a.LacksResync && v.Class != races.ControllerBug: // the missing control run might have shown the saved race
		s.replayed.Lacks = capability.MissingSet{capability.Resync}
	case v.Excuse == "":
		s.replayed.Other = failure
		s.replayed.noteUnexcused(a)
	}
	return similar.LacksBug
}
