package request

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// A shortlist keeps the tests that have had all their trials out of the rounds with trials, in a suite with requests. The
// longest test often has several times as many trials as the others.
//
// A test may build on what another has left in the cluster, so a run without faults checks each list before a round uses it.
// The trials that the list would lose go first, and the list waits for them.
type shortlist struct {
	// units is nil if the search makes no list. The points of a unit count its operations.
	units map[string]*planning.TestUnit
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

// wholeRounds is how many rounds run all tests in any case, because nearly every test has that many broad trials.
const wholeRounds = 4

// AllowShortlists lets later rounds leave out the tests of a reference run that have had all their trials.
func (p *RequestPlanner) AllowShortlists(reference *suite.SuiteResult) {
	operationsOf := func(t *suite.TestRun) int { return len(t.Operations) }
	total := 0
	for _, t := range reference.Tests {
		total += operationsOf(t)
	}
	cost := loop.CostOf(loop.SuiteStart, total)
	p.shortlist = shortlist{units: planning.UnitsOf(reference, operationsOf), wholeCost: cost, checkedCost: cost}
	p.searched.Scope.JoinNeighbours(p.shortlist.units)
}

// restart returns to all tests.
func (list *shortlist) restart() {
	*list = shortlist{units: list.units, wholeCost: list.wholeCost, checkedCost: list.wholeCost}
}

// unfinished returns the units that have trials left, and the cost of their run.
func (p *RequestPlanner) unfinished() (units []*planning.TestUnit, cost int) {
	units = planning.UnitsFor(p.searched.TestsThat(p.hasTrialsFor), p.shortlist.units)
	operations := 0
	for _, u := range units {
		operations += u.Points
	}
	return units, loop.CostOf(loop.SuiteStart, operations)
}

// IsShortlistDue reports whether a new list would cost a fifth less than the one that was checked last, and would make up for
// its check. dealt counts the rounds so far.
func (p *RequestPlanner) IsShortlistDue(dealt int) bool {
	if p.shortlist.units == nil || dealt < wholeRounds || p.isListBlocked() {
		return false
	}
	units, cost := p.unfinished()
	saving := p.shortlist.checkedCost - cost
	return len(units) > 0 && saving >= p.shortlist.checkedCost/5 && saving*p.RoundsLeft() > cost
}

func (p *RequestPlanner) usesShortlist() bool {
	return p.shortlist.current.tests != nil && p.HasTrials()
}

// WholeInterval returns the interval of the rounds of chance and of those with stalls, which run all tests. It grows as
// the rounds between them get cheaper, so that each type of round keeps its share of the time.
func (p *RequestPlanner) WholeInterval() int {
	if !p.usesShortlist() {
		return planning.ChanceInterval
	}
	return planning.ChanceInterval * p.shortlist.wholeCost / p.shortlist.current.cost
}

// advanceShortlist begins to use the next list, unless a trial blocks it.
func (p *RequestPlanner) advanceShortlist() {
	if !p.isListBlocked() {
		p.shortlist.current = p.shortlist.next
	}
}

// CheckShortlist runs the tests that have trials left, and makes them the next list if they pass.
func (p *RequestPlanner) CheckShortlist(t *loop.T, runner *analysis.SuiteRunner) {
	list := &p.shortlist
	units, cost := p.unfinished()
	plan := &suite.FaultPlan{KeepsPassed: true}
	plan.Tests = planning.TestsIn(units)
	r := runquery.WithFailedAttempts(runner.One(t, runner.Suite.Case(runner.Suite.Seed, plan)))
	if r == nil {
		list.checkedCost = cost
		return
	}
	passes := r.Ending == suite.Finished && !p.searched.FailsSearchedTest(r)
	for _, one := range p.searched.TestsThat(p.hasTrialsFor) {
		test := cmp.Or(r.Test(one.Name), new(suite.TestRun))
		if test.Failure != nil {
			p.tests[one.Name].markLostTrials(nil)
		} else if passes {
			p.tests[one.Name].markLostTrials(surveyOf(test, p.searched).trials())
		}
	}
	if passes {
		list.next = testList{tests: plan.Tests, cost: cost}
	} else if p.isListBlocked() {
		return // another check is due when the tests that have failed have had their trials
	}
	list.checkedCost = cost
	p.advanceShortlist()
}

// markLostTrials marks the test's trials that lose all their aims in the run of a list. kept are the trials of that run.
func (s *plannedTest) markLostTrials(kept []trial) {
	keptAims := map[string][]planning.Aim{}
	for _, t := range kept {
		keptAims[t.place] = t.aims
	}
	for i, t := range s.Untried {
		s.Untried[i].blocksList = !slices.ContainsFunc(t.aims, func(aim planning.Aim) bool { return slices.Contains(keptAims[t.place], aim) })
	}
}

// isListBlocked reports whether any trial needs a test that the next list leaves out.
func (p *RequestPlanner) isListBlocked() bool {
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool {
		return slices.ContainsFunc(p.tests[s.Name].Untried, func(t trial) bool { return t.blocksList })
	})
}
