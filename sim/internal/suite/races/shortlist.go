package races

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A shortlist keeps the tests that have had all their trials out of the rounds with trials, in a suite with requests. The
// longest test often has several times as many trials as the others.
//
// A test may build on what another has left in the cluster, so a run without faults checks each list before a round uses it.
// The trials that the list would lose go first, and the list waits for them.
type shortlist struct {
	// units is nil if the search makes no list. The points of a unit count its operations.
	units map[string]*unit
	// current is the list in use. next has passed its check, and replaces current when no trial blocks it.
	current, next testList
	// These are the costs of a run of all tests, and of the list that was checked last.
	wholeCost, checkedCost int
}

// A testList names some tests, and has the cost of their run. The zero value stands for all tests.
type testList struct {
	tests []string
	cost  int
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
	return shortlist{units: unitsOf(reference, operationsOf), wholeCost: cost, checkedCost: cost}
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
	if all.shortlist.units == nil || all.dealt < wholeRounds || all.anySubject((*subject).blocksList) {
		return false
	}
	units, cost := all.unfinished()
	return len(units) > 0 && cost <= all.shortlist.checkedCost*4/5
}

func (all *rounds) usesShortlist() bool {
	return all.shortlist.current.tests != nil && all.anySubject((*subject).hasTrials)
}

// wholeInterval returns the interval of the rounds of chance and of those with stalls, which run all tests. It grows as
// the rounds between them get cheaper, so that each type of round keeps its share of the time.
func (all *rounds) wholeInterval() int {
	if !all.usesShortlist() {
		return chanceInterval
	}
	return chanceInterval * all.shortlist.wholeCost / all.shortlist.current.cost
}

// advanceShortlist begins to use the next list, unless a trial blocks it.
func (all *rounds) advanceShortlist() {
	if !all.anySubject((*subject).blocksList) {
		all.shortlist.current = all.shortlist.next
	}
}

// checkShortlist runs the tests that have trials left, and makes them the next list if they pass.
func (s *search) checkShortlist(t *loop.T) {
	list := &s.rounds.shortlist
	units, cost := s.rounds.unfinished()
	plan := &suite.FaultPlan{KeepsPassed: true}
	plan.Tests = testsIn(units)
	r := withFailedAttempts(s.runner.One(t, s.Suite.Case(s.Suite.Seed, plan)))
	if r == nil {
		list.checkedCost = cost
		return
	}
	passes := r.Ending == suite.Finished && !s.rounds.failsSubject(r)
	for _, one := range s.rounds.subjectsThat((*subject).hasTrials) {
		test := cmp.Or(r.Test(one.name), new(suite.TestRun))
		if test.Failure != nil {
			one.markLostTrials(nil)
		} else if passes {
			one.markLostTrials(surveyOf(test, true).trials())
		}
	}
	if passes {
		list.next = testList{tests: plan.Tests, cost: cost}
	} else if s.rounds.anySubject((*subject).blocksList) {
		return // another check is due when the tests that have failed have had their trials
	}
	list.checkedCost = cost
	s.rounds.advanceShortlist()
}

// markLostTrials marks the test's trials that are not among those which it has in the run of a list.
func (s *subject) markLostTrials(kept []trial) {
	isKept := map[string]bool{}
	for _, t := range kept {
		isKept[t.place] = true
	}
	for i, t := range s.untried {
		s.untried[i].blocksList = !isKept[t.place]
	}
}

func (s *subject) blocksList() bool {
	return slices.ContainsFunc(s.untried, func(t trial) bool { return t.blocksList })
}
