package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A shortlist keeps the tests that have had all their trials out of the rounds with trials, in a suite with requests. The
// longest test often has several times as many trials as the others.
//
// A test may build on what another has left in the cluster, so a run without faults checks each list before a round uses it.
type shortlist struct {
	// units is nil if the search makes no list. The points of a unit count its operations.
	units map[string]*unit
	// tests is nil until a list has passed its check.
	tests []string
	// These are the costs of a run of all tests, of the list in use, and of the list that was checked last.
	wholeCost, cost, checkedCost int
}

// wholeRounds is how many rounds run all tests in any case. A shorter search would not make up for a check.
const wholeRounds = 16

func shortlistOf(reference *suite.SuiteResult) shortlist {
	operationsOf := func(t *suite.TestRun) int { return len(t.Operations) }
	total := 0
	for _, t := range reference.Tests {
		total += operationsOf(t)
	}
	cost := loop.CostOf(loop.SuiteStart, total)
	return shortlist{units: unitsOf(reference, operationsOf), wholeCost: cost, cost: cost, checkedCost: cost}
}

// unfinished returns the units that have trials left, and the cost of their run.
func (all *rounds) unfinished() (units []*unit, cost int) {
	units = unitsFor(all.subjectsThat((*subject).hasTrials), all.shortlist.units)
	operations := 0
	for _, u := range units {
		operations += u.points
	}
	return units, loop.CostOf(loop.SuiteStart, operations)
}

// isShortlistDue reports whether a new list would cost a fifth less than the one that was checked last.
func (all *rounds) isShortlistDue() bool {
	if all.shortlist.units == nil || all.dealt < wholeRounds {
		return false
	}
	units, cost := all.unfinished()
	return len(units) > 0 && cost <= all.shortlist.checkedCost*4/5
}

func (all *rounds) usesShortlist() bool {
	return all.shortlist.tests != nil && all.anySubject((*subject).hasTrials)
}

// wholeInterval returns the interval of the rounds of chance and of those with stalls, which run all tests. It grows as
// the rounds between them get cheaper, so that each type of round keeps its share of the time.
func (all *rounds) wholeInterval() int {
	if !all.usesShortlist() {
		return chanceInterval
	}
	return chanceInterval * all.shortlist.wholeCost / all.shortlist.cost
}

// updateShortlist lists the tests that have trials left, unless one of them needs a test that has none.
func (s *search) updateShortlist(t *loop.T) {
	list := &s.rounds.shortlist
	units, cost := s.rounds.unfinished()
	list.checkedCost = cost
	plan := &suite.FaultPlan{KeepsPassed: true}
	plan.Tests = testsIn(units)
	r := s.run(t, s.Suite.Case(s.Suite.Seed, plan))
	if r == nil || r.Ending != suite.Finished || s.failsSubject(withFailedAttempts(r)) {
		return
	}
	if s.rounds.anySubject(func(one *subject) bool { return one.losesTrialIn(r) }) {
		return
	}
	list.tests = plan.Tests
	list.cost = cost
}

// losesTrialIn reports whether a run without faults lacks the place of a trial that the test has left.
func (s *subject) losesTrialIn(r *suite.SuiteResult) bool {
	if !s.hasTrials() {
		return false
	}
	test := r.Test(s.name)
	if test == nil {
		return true
	}
	isReached := map[string]bool{}
	for _, t := range surveyOf(test, true).trials() {
		isReached[t.place] = true
	}
	return slices.ContainsFunc(s.untried, func(t trial) bool { return !isReached[t.place] })
}
