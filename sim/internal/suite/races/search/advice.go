package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
)

// noteAdvice adds the new advice of a round to the report, and returns that advice.
func noteAdvice(s *suiteSearch, of planning.SearchRound, r *suite.SuiteResult) (added []races.ControllerAdvice) {
	for _, c := range symptom.AdviceOf(r, s.Suite.Module) {
		if slices.ContainsFunc(s.Advice, func(known races.ControllerAdvice) bool { return known.Kind == c.Kind && known.Place == c.Place }) {
			continue
		}
		if tests := runquery.TestsThatRan(r); len(tests) > 0 {
			whole := races.Schedule{Seed: of.Seed, Goroutines: of.Plan.Goroutines, Entries: runquery.EntriesFor(tests, r)}
			c.Race = unfinishedRace(s, tests[len(tests)-1].Test, symptom.FailureOfAdvice(c), whole)
			c.Race.ID = symptom.IDOfAdvice(c, s.Suite)
			c.Race.Class = races.ControllerBug
			c.Race.Advice = c.Kind
			c.Race.First = of.Number
		}
		s.Advice = append(s.Advice, c)
		added = append(added, c)
	}
	return added
}
