package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
)

// analysePanics starts an analysis for each panic among some advice, which the run r has shown under faults.
func analysePanics(t *loop.T, s *suiteSearch, advice []races.ControllerAdvice, r *suite.SuiteResult) {
	for _, c := range advice {
		if c.Kind != races.RecoveredPanic || c.Race == nil || s.options.Goal != nil {
			continue
		}
		alone := c.Race.Schedule.WithEntries(runquery.EntriesFor(testsAtPanic(r, c), r))
		t.Spawn(loop.NewSuspect, func(t *loop.T) { analysePanic(t, s, c.Race, alone) })
	}
}

// testsAtPanic returns the innermost test that was running when a controller panicked, or nothing.
func testsAtPanic(r *suite.SuiteResult, c races.ControllerAdvice) []*suite.TestRun {
	for _, p := range runquery.PanicsOf(r) {
		for _, t := range slices.Backward(runquery.TestsThatRan(r)) {
			if p.Stack[0].String() == c.Place.String() && t.Start <= p.At {
				return []*suite.TestRun{t}
			}
		}
	}
	return nil
}

// analysePanic finishes the race of a panic, if the panic needs a fault. It first tries the schedule alone, which has only
// the test of the panic and so costs far less than the whole round.
func analysePanic(t *loop.T, s *suiteSearch, race *races.Race, alone races.Schedule) {
	own := newSearch(s.Suite, Options{})
	own.runner = s.runner.Through(func(run suite.CaseRunner) suite.CaseRunner { return symptom.RunnerFor(s.Suite, race, run) })
	for _, schedule := range []races.Schedule{alone, race.Schedule} {
		if len(schedule.Faults()) == 0 || len(own.Races) > 0 {
			continue
		}
		attempt := *race
		attempt.Schedule = schedule
		finishAdvice(t, own, &attempt, runSchedule(t, own, schedule))
	}
	if len(own.Races) > 0 && len(own.Races[0].Sides) > 0 {
		own.Races[0].First = race.First
		*race = *own.Races[0]
	}
}
