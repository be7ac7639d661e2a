package search

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A suspect is a failure that waits for its analysis, with the keys by which the backlog recognizes its repeats.
type suspect struct {
	analysis.SeenFailure
	// earlierFailure is the line of the last failure before this one in its round, if that is known.
	earlierFailure wire.StackLine
	// line and symptom are keys of backlog.analysed: the line that fails, and that line with its callers and its type of faults.
	line, symptom string
	// places holds the places of the faults, and isRejected reports that the test has failed at a write of its own.
	places     []string
	isRejected bool
	// isKnown reports that an earlier search has kept the failure apart from all others, so it is no repeat.
	isKnown bool
	// culprits holds the cause.EvidentCulprits.
	culprits []string
	// faulted holds those operations of the test that have had a fault.
	faulted []*suite.Operation
}

func newSuspect(of planning.SearchRound, r *suite.SuiteResult, test *suite.TestRun, followsFailure bool) *suspect {
	s := &suspect{SeenFailure: analysis.SeenFailure{Round: of.Number, Test: test, FollowsFailure: followsFailure, IsUnprovoked: of.Number == 0}}
	s.Schedule = races.Schedule{Seed: of.Seed, Goroutines: of.Plan.Goroutines}
	s.Tests = runquery.TreeOf(r)
	own := slices.Index(r.Tests, test)
	for i, other := range r.Tests {
		if other.Kind == wire.SuiteNode || other.Name == test.Name {
			continue
		}
		if i < own || s.Tests.BeginsDuring(other, test) {
			s.Schedule.Entries = append(s.Schedule.Entries, races.FaultedTest{Name: other.Name, Faults: other.Faults})
		}
	}
	s.Schedule.Entries = append(s.Schedule.Entries, races.FaultedTest{Name: test.Name, Faults: test.Faults})
	s.IsNarrowed = of.IsNarrowed
	s.isKnown = of.IsKnown
	s.Group = runquery.GroupOf(test.Name, r.Order)
	hasErrors := slices.ContainsFunc(test.Faults, suite.IsError)
	s.line = fmt.Sprint(races.SiteOf(test.Test, test.Failure), hasErrors)
	s.symptom = fmt.Sprint(s.line, test.Failure.Stack)
	if w := runquery.RejectedWrite(test); w != nil && len(w.Stack) > 0 { // the cause is plain, whoever calls the line
		s.line, s.isRejected = fmt.Sprint(w.Stack[0], hasErrors), true
		s.symptom = "rejected " + s.line
	}
	for _, o := range runquery.Filter(test.Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) && !s.isRejected }) {
		s.symptom += runquery.LineOf(o) // an error that is excused says nothing about that of another line
	}
	s.symptom += fmt.Sprint(kinds.Of(s.Schedule).Name(), s.Schedule.HasStalls())                      // one kind must not use up the analyses of another
	if d := runquery.DecisiveDeadlock(test.Failure, s.Schedule); d != nil && d.Shape != wire.NoLock { // several may end in one wait
		s.symptom += fmt.Sprint(cause.BlameForDeadlock(d).Lines)
	}
	s.culprits = cause.EvidentCulprits(test)
	s.places = runquery.FaultPlaces(test)
	s.faulted = runquery.Filter(test.Operations, runquery.HasFault)
	test.Operations = nil // the analysis makes runs of its own
	return s
}

// excuseAsSequel says which failure to fix instead of one that only follows from it.
func (s *suspect) excuseAsSequel() races.Failed {
	earlier := "the failure of another test"
	if s.earlierFailure.File != "" {
		earlier += " at " + s.earlierFailure.String()
	}
	excused := races.FailedOf(s.Test, "it has followed "+earlier+", and does not repeat without that")
	excused.IsSequel = true
	return excused
}

func (s *suspect) asRoundFailure() races.RoundFailure {
	return races.RoundFailure{
		Test: s.Test.Test, Failure: s.Test.Failure, Schedule: s.Schedule,
		Needs: slices.Concat(s.Test.Parents, s.Group),
		Faulted: &suite.TestRun{
			Test: s.Test.Test, Faults: s.Test.Faults, Stalls: s.Test.Stalls, Operations: s.faulted,
			Clock: s.Test.Clock, Digits: s.Test.Digits, LateStart: s.Test.LateStart,
		},
	}
}

// passesLater reports whether Ginkgo's FlakeAttempts has repeated the spec with success.
func (s *suspect) passesLater() bool { return s.Test.State == wire.Passed }
