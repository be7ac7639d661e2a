package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// noteStuck records a run of a round that has no verdict. The round counts once, however many of its parts get stuck.
func (s *suiteSearch) noteStuck(of *planning.SearchRound, r *suite.SuiteResult) {
	s.runner.AccountFor(r)
	if r.RefusesProgram && s.options.Goal == nil {
		denyVerdict(s, "schedule %d has no verdict: %s", of.Number, r.Detail)
		return
	}
	if !of.WasStuck {
		s.Stuck++
	}
	of.WasStuck = true
	if s.FirstStuck == nil {
		schedule := races.Schedule{Seed: of.Seed, Goroutines: of.Plan.Goroutines, Entries: runquery.EntriesFor(runquery.TestsThatRan(r), r)}
		s.FirstStuck = &races.StuckRound{Number: of.Number, Detail: r.Detail, Tests: r.Unfinished, Schedule: schedule}
	}
	for _, test := range r.Unfinished {
		s.Excused = races.WithFailed(s.Excused, races.Failed{Test: test, Failure: wire.FailedAssertion{Message: r.Detail}, Reason: "the simulation got stuck, so the test has no verdict"})
	}
}
