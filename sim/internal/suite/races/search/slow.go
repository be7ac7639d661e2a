package search

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/shrink"
)

// A slowSearch looks for one operation that gives a reported timeout if it is slower than the test's limit. Every wait
// times out if something is slow enough, so such a failure is only a fallback for a search that finds no race.
type slowSearch struct {
	search *suiteSearch
	trials []slowTrial
}

const (
	// The rounds have the first fairRounds to themselves.
	fairRounds = 16
	// The first eagerTrials then follow one round each. The others follow roundsPerLateTrial each, until the rounds have
	// covered their own trials.
	eagerTrials, roundsPerLateTrial = 16, 8
	// A timeout waits for randomRounds after that, because some races need another seed or several faults.
	randomRounds = 32
)

// spawnSlowSearch starts that search beside the rounds, if the goal can be a timeout.
func spawnSlowSearch(t *loop.T, s *suiteSearch, reference *suite.SuiteResult) {
	if s.options.Goal.ShowsTimeout == nil || !s.rounds.IsSearched(s.options.Goal.TestName()) {
		return
	}
	slow := &slowSearch{search: s, trials: slowTrialsOf(reference, s.options.Goal)}
	t.Spawn(loop.FamiliarSuspect, slow.explore)
}

// explore is the task. It waits only for counts of finished rounds, which do not depend on the number of jobs.
func (s *slowSearch) explore(t *loop.T) {
	due := fairRounds
	for i, trial := range s.trials {
		isDue := t.Await(func() bool { return s.search.Rounds >= due && !s.search.isBehind() })
		isEager := i < eagerTrials
		if t.Stopped() || s.hasShorterFailure() {
			return
		}
		if !isDue && !isEager { // the budget is spent
			return
		}
		if race := s.try(t, trial); race != nil {
			s.fallBackOn(t, race)
			return
		}
		due++
		if !isEager && !s.isCovered() {
			due += roundsPerLateTrial - 1
		}
	}
}

// isCovered reports whether the rounds have made all their trials, and all failures have been analysed.
func (s *slowSearch) isCovered() bool {
	hasTriedAll := !s.search.hasUntriedTrials()
	return hasTriedAll && s.search.analysts == 0
}

// hasShorterFailure reports whether the reported failure has occurred without a slow operation, and has no excuse.
func (s *slowSearch) hasShorterFailure() bool {
	isReported := func(r *races.Race) bool { return s.search.options.Goal.IsMetBy(r.Test, &r.Failure) }
	return slices.ContainsFunc(s.search.Races, isReported) || slices.ContainsFunc(slices.Concat(s.search.waiting, s.search.interrupted), s.search.meetsGoal)
}

// fallBackOn reports a timeout when the rounds have covered their trials or have ended, unless they show the same failure.
func (s *slowSearch) fallBackOn(t *loop.T, race *races.Race) {
	t.Await(s.isCovered)
	enough := s.search.Rounds + randomRounds
	t.Await(func() bool { return s.search.Rounds >= enough && s.search.analysts == 0 })
	if s.hasShorterFailure() {
		return
	}
	s.search.Races = append(s.search.Races, race)
	s.search.explained[races.SiteOf(race.Test, &race.Failure)] = race
	if s.search.options.Found != nil {
		s.search.options.Found(s.search.Suite, race)
	}
	t.Stop()
}

// try returns the timeout that a trial gives, or nil. If a much shorter delay suffices, the failure is a race, and goes to
// the analysts.
func (s *slowSearch) try(t *loop.T, trial slowTrial) *races.Race {
	of := planning.SearchRound{Number: max(s.search.Rounds, 1), Seed: s.search.Suite.Seed, Plan: trial.plan(s.search.rounds.tests)}
	r := runquery.WithFailedAttempts(s.search.runner.One(t, s.search.Suite.Case(of.Seed, of.Plan)))
	if r == nil || !r.HasVerdict() {
		return nil
	}
	i := slices.IndexFunc(r.Tests, s.timesOutAsReported)
	if i < 0 {
		return nil
	}
	waited := cause.WaitedFor(r, r.Tests[i])
	if waited <= 0 || waited >= trial.fault.Delay { // the test has not given up on the operation
		return nil
	}
	a := s.search.analysisFor(t, newSuspect(of, r, r.Tests[i], false))
	repeats := shrink.Minimize(a)
	if !repeats || !s.timesOutAsReported(a.Failing) {
		return nil
	}
	s.bisect(a, waited)
	delay := a.Schedule.LongestDelay()
	if delay > trial.usual && 2*delay >= cause.WaitedFor(a.Result, a.Failing) {
		return cause.TimeoutOf(a)
	}
	shorter := newSuspect(planning.SearchRound{Number: of.Number, Seed: a.Schedule.Seed, Plan: a.Schedule.Plan()}, a.Result, a.Failing, false)
	s.search.file(t, shorter)
	t.Await(func() bool { return s.search.analysts == 0 })
	return nil
}

func (s *slowSearch) timesOutAsReported(test *suite.TestRun) bool {
	f := test.Failure
	if f == nil || f.IsCrash || f.IsHang() || f.DataRace != nil {
		return false
	}
	return s.search.options.Goal.IsMetBy(test.Test, f) && s.search.options.Goal.ShowsTimeout(f)
}

// slowPrecision is the inverse of the share by which a bisected delay may exceed the shortest that suffices.
const slowPrecision = 20

// bisect shortens the delay of an operation for which the test has waited some time in vain.
func (s *slowSearch) bisect(a *analysis.FailureAnalysis, waited time.Duration) {
	suffices := func(delay time.Duration) bool {
		shorter := a.Schedule.WithDelays(func(time.Duration) time.Duration { return delay })
		if s.hasShorterFailure() || !s.timesOutAsReported(a.TestIn(a.Run(shorter))) {
			return false
		}
		return a.AdoptIfFails(shorter)
	}
	suffices(twoDigitsAbove(waited))
	tooShort := time.Duration(0)
	for {
		enough := a.Schedule.LongestDelay()
		middle := twoDigitsAbove((tooShort + enough) / 2)
		if middle >= enough || enough-tooShort <= enough/slowPrecision {
			return
		}
		isEnough := suffices(middle)
		if !isEnough {
			tooShort = middle
		}
	}
}

// twoDigitsAbove returns the next longer time that has two significant digits, in whole milliseconds.
func twoDigitsAbove(d time.Duration) time.Duration {
	unit := time.Millisecond
	for d >= 100*unit {
		unit *= 10
	}
	return d.Truncate(unit) + unit
}
