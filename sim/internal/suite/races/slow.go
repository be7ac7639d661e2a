package races

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A slowSearch looks for one operation that gives a reported timeout if it is slower than the test's limit. Every wait
// times out if something is slow enough, so such a failure is only a fallback for a search that finds no race.
type slowSearch struct {
	search *search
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
func spawnSlowSearch(t *loop.T, s *search, reference *suite.SuiteResult) {
	if s.options.Goal.ShowsTimeout == nil || !s.rounds.isSubject(s.options.Goal.test()) {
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
	hasTriedAll := s.search.Tried >= s.search.Trials && s.search.StallsTried >= s.search.StallTrials && s.search.ClocksTried >= s.search.ClockTrials
	return hasTriedAll && s.search.analysts == 0
}

// hasShorterFailure reports whether the reported failure has occurred without a slow operation, and has no excuse.
func (s *slowSearch) hasShorterFailure() bool {
	isReported := func(r *Race) bool { return s.search.options.Goal.IsMetBy(r.Test, &r.Failure) }
	return slices.ContainsFunc(s.search.Races, isReported) || slices.ContainsFunc(slices.Concat(s.search.waiting, s.search.interrupted), s.search.meetsGoal)
}

// fallBackOn reports a timeout when the rounds have covered their trials or have ended, unless they show the same failure.
func (s *slowSearch) fallBackOn(t *loop.T, race *Race) {
	t.Await(s.isCovered)
	enough := s.search.Rounds + randomRounds
	t.Await(func() bool { return s.search.Rounds >= enough && s.search.analysts == 0 })
	if s.hasShorterFailure() {
		return
	}
	s.search.Races = append(s.search.Races, race)
	s.search.explained[siteOf(race.Test, &race.Failure)] = race
	if s.search.options.Found != nil {
		s.search.options.Found(s.search.Suite, race)
	}
	t.Stop()
}

// try returns the timeout that a trial gives, or nil. If a much shorter delay suffices, the failure is a race, and goes to
// the analysts.
func (s *slowSearch) try(t *loop.T, trial slowTrial) *Race {
	of := round{number: max(s.search.Rounds, 1), seed: s.search.Suite.Seed, plan: trial.plan(s.search.rounds.tests)}
	r := withFailedAttempts(s.search.runner.One(t, s.search.Suite.Case(of.seed, of.plan)))
	if r == nil || !r.HasVerdict() {
		return nil
	}
	i := slices.IndexFunc(r.Tests, s.timesOutAsReported)
	if i < 0 {
		return nil
	}
	waited := waitedFor(r, r.Tests[i])
	if waited <= 0 || waited >= trial.fault.Delay { // the test has not given up on the operation
		return nil
	}
	a := newAnalysis(t, s.search, newSuspect(of, r, r.Tests[i], false))
	repeats := a.shrink()
	if !repeats || !s.timesOutAsReported(a.failing) {
		return nil
	}
	s.bisect(a, waited)
	delay := a.schedule.longestDelay()
	if delay > trial.usual && 2*delay >= waitedFor(a.result, a.failing) {
		return timeoutOf(a)
	}
	shorter := newSuspect(round{number: of.number, seed: a.schedule.Seed, plan: a.schedule.Plan()}, a.result, a.failing, false)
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

// waitedFor returns the time from the start of a run's only delay to the failure of a test, or 0 if there is no delay.
func waitedFor(r *suite.SuiteResult, failing *suite.TestRun) time.Duration {
	for _, test := range r.Tests {
		if late := first(test.Operations, hasFault); late != nil {
			return failing.End - late.Raised
		}
		if len(test.Stalls) > 0 {
			return failing.End - test.Stalls[0].At
		}
	}
	return 0
}

// slowPrecision is the inverse of the share by which a bisected delay may exceed the shortest that suffices.
const slowPrecision = 20

// bisect shortens the delay of an operation for which the test has waited some time in vain.
func (s *slowSearch) bisect(a *analysis, waited time.Duration) {
	suffices := func(delay time.Duration) bool {
		shorter := a.schedule.withDelays(func(time.Duration) time.Duration { return delay })
		if s.hasShorterFailure() || !s.timesOutAsReported(a.testIn(a.run(shorter))) {
			return false
		}
		return a.adoptIfFails(shorter)
	}
	suffices(twoDigitsAbove(waited))
	tooShort := time.Duration(0)
	for {
		enough := a.schedule.longestDelay()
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

// timeoutOf returns the finding of a failure whose only fault is a slow operation. No run can tell whether the limit or
// the operation is at fault, so the class is Undecided.
func timeoutOf(a *analysis) *Race {
	f := a.failing.Failure
	r := &Race{Class: Undecided, IsTimeout: true, Test: a.failing.Test, Failure: *f, Schedule: a.schedule, Cause: f.Place, First: a.suspect.round, Runs: 1}
	versions := a.result.AllKubernetes()
	r.Kubernetes = versions[len(versions)-1].Version
	r.Trigger = a.trigger()
	r.OtherSpecs = otherSpecs(a.result.Order, a.schedule)
	r.Sides = append([]Contender{failedAssertion(r)}, a.sidesOf(first(a.operations(), hasFault))...)
	for _, test := range a.result.Tests {
		for i := range test.Stalls {
			r.Sides = append(r.Sides, sideOfVisit(test.Name, &test.Stalls[i].SyncVisit))
		}
	}
	r.Evidence = []string{fmt.Sprintf("the test gives up %v after the delay has begun", rounded(waitedFor(a.result, a.failing)))}
	if a.isCutShort {
		r.Evidence = append(r.Evidence, "the search ended before it had found the shortest delay, so a race is not ruled out")
	} else {
		r.Evidence = append(r.Evidence, "it does not fail in this way with a shorter delay, so its limit is too short for a slow machine, or the operation is really that slow")
	}
	r.ID = a.search.Suite.identify(r, blame{lines: []wire.StackLine{f.Place}, detail: "timeout"})
	return r
}
