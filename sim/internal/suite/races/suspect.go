package races

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A suspect is a failure of a round.
type suspect struct {
	round int
	test  *suite.TestRun
	// schedule has all tests of the round that began before the failure.
	schedule Schedule
	// tests holds all tests of the round.
	tests testTree
	// group holds the specs of the test's Ordered container.
	group []string
	// followsFailure reports that another test has failed earlier in the round, and may have left something behind.
	followsFailure bool
	// earlierFailure is the line of the last such failure, if it is known.
	earlierFailure wire.StackLine
	// isUnprovoked reports that the round is the reference run, or that the failure is a data race.
	isUnprovoked bool
	// isNarrowed reports that the round has left out the tests in which it had nothing to vary.
	isNarrowed bool
	// line and symptom are keys of backlog.analysed: the line that fails, and that line with its callers and its type of faults.
	line, symptom string
	// places holds the places of the faults, and isRejected reports that the test has failed at a write of its own.
	places     []string
	isRejected bool
	// culprits holds the evidentCulprits.
	culprits []string
}

func newSuspect(of round, r *suite.SuiteResult, test *suite.TestRun, followsFailure bool) *suspect {
	s := &suspect{round: of.number, test: test, followsFailure: followsFailure, isUnprovoked: of.number == 0, schedule: Schedule{Seed: of.seed, Goroutines: of.plan.Goroutines}}
	s.tests = treeOf(r)
	own := slices.Index(r.Tests, test)
	for i, other := range r.Tests {
		if other.Kind == wire.SuiteNode || other.Name == test.Name {
			continue
		}
		if i < own || s.tests.beginsDuring(other, test) {
			s.schedule.Entries = append(s.schedule.Entries, FaultedTest{other.Name, other.Faults})
		}
	}
	s.schedule.Entries = append(s.schedule.Entries, FaultedTest{test.Name, test.Faults})
	s.isNarrowed = of.isNarrowed
	s.group = groupOf(test.Name, r.Order)
	hasErrors := slices.ContainsFunc(test.Faults, suite.IsError)
	s.line = fmt.Sprint(siteOf(test.Test, test.Failure), hasErrors)
	s.symptom = fmt.Sprint(s.line, test.Failure.Stack)
	if w := rejectedWrite(test); w != nil && len(w.Stack) > 0 { // the cause is plain, whoever calls the line
		s.line, s.isRejected = fmt.Sprint(w.Stack[0], hasErrors), true
		s.symptom = "rejected " + s.line
	}
	for _, o := range filter(test.Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) && !s.isRejected }) {
		s.symptom += lineOf(o) // an error that is excused says nothing about that of another line
	}
	if s.schedule.hasStalls() { // stalls must not use up the analyses of the other faults
		s.symptom += " stalled"
	}
	if s.schedule.HasClockFaults() {
		s.symptom += " clock"
	}
	if d := decisiveDeadlock(test.Failure, s.schedule); d != nil && d.Shape != wire.NoLock { // several may end in one wait
		s.symptom += fmt.Sprint(blameForDeadlock(d).lines)
	}
	if s.passesLater() { // its excuse does not hold for a spec that has only one attempt
		s.symptom += " retried"
	}
	s.culprits = evidentCulprits(test)
	s.places, test.Operations = faultPlaces(test), nil // the analysis makes runs of its own
	return s
}

// excuseAsSequel says which failure to fix instead of one that only follows from it.
func (s *suspect) excuseAsSequel() Failed {
	earlier := "the failure of another test"
	if s.earlierFailure.File != "" {
		earlier += " at " + s.earlierFailure.String()
	}
	excused := failedOf(s.test, "it has followed "+earlier+", and does not repeat without that")
	excused.isSequel = true
	return excused
}

// passesLater reports whether Ginkgo's FlakeAttempts has repeated the spec with success.
func (s *suspect) passesLater() bool { return s.test.State == wire.Passed }

// faultPlaces says where the faults of a test were, in terms that other tests share.
func faultPlaces(t *suite.TestRun) (places []string) {
	for _, o := range filter(t.Operations, hasFault) {
		places = append(places, fmt.Sprint(lineOf(o), suite.IsError(o.Fault)))
	}
	return places
}
