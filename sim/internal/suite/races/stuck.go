package races

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A StuckRound is a round in which the suite has neither passed nor failed, as when a fault makes a controller spin. A
// round that the end of the search has cut short is not one.
type StuckRound struct {
	// Number is that of the round, from 1.
	Number int
	// Detail is as in suite.SuiteResult, and Tests are the innermost tests that were running.
	Detail string
	Tests  []wire.Test
	// Schedule has the tests that had begun, with their faults until then. It has no entries if none had begun.
	Schedule Schedule
}

// String describes the round in one clause.
func (r *StuckRound) String() string {
	text := fmt.Sprintf("round %d got stuck", r.Number)
	var names []string
	for _, test := range r.Tests {
		names = append(names, fmt.Sprintf("%q", test.Name))
	}
	if names != nil {
		text += " during " + strings.Join(names, " and ")
	}
	if faults := r.Schedule.Faults(); len(faults) > 0 {
		text += " after a fault at " + faults[len(faults)-1].Point
	}
	return text + ": " + r.Detail
}

// noteStuck records a run of a round that has no verdict. The round counts once, however many of its parts get stuck.
func (s *search) noteStuck(of *round, r *suite.SuiteResult) {
	s.runner.AccountFor(r)
	if !of.wasStuck {
		s.Stuck++
	}
	of.wasStuck = true
	if s.FirstStuck == nil {
		schedule := Schedule{Seed: of.seed, Goroutines: of.plan.Goroutines, Entries: entriesFor(testsThatRan(r), r)}
		s.FirstStuck = &StuckRound{Number: of.number, Detail: r.Detail, Tests: r.Unfinished, Schedule: schedule}
	}
	for _, test := range r.Unfinished {
		s.Excused = withFailed(s.Excused, Failed{Test: test, Failure: wire.FailedAssertion{Message: r.Detail}, Reason: "the simulation got stuck, so the test has no verdict"})
	}
}
