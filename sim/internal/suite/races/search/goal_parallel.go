package search

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A parallelCompany holds the tests that Go may run at the same time as the test of a races.ReportedFailure, each followed by its
// subtests. Those that are declared nearest to that test come first, because they are the most likely to share its state.
type parallelCompany [][]rivalTest

// A rivalTest is a test of a parallelCompany. faults is nil if the test has nothing to vary.
type rivalTest struct {
	name   string
	faults planning.RandomFaults
}

// rivalOfRun gives a test the random faults of the first kind that has any.
func rivalOfRun(test *suite.TestRun, r *suite.SuiteResult) rivalTest {
	for _, kind := range kinds.All {
		if faults := kind.RandomFaults(test, r); faults != nil {
			return rivalTest{test.Name, faults}
		}
	}
	return rivalTest{name: test.Name}
}

// rivalInterval says which rounds run other parallel tests, and maxRivals how many.
const rivalInterval, maxRivals = 3, 16

// surveyRivals runs the tests beside the goal's, if the reference run shows that one to be parallel.
func (s *suiteSearch) surveyRivals(t *loop.T, reference *suite.SuiteResult) parallelCompany {
	name := s.options.Goal.TestName()
	outer := runquery.TreeOf(reference).OutermostParallel(name)
	if outer == nil || len(reference.Order) > 0 || !s.rounds.IsSearched(name) {
		return nil
	}
	plan := &suite.FaultPlan{SearchSettings: wire.SearchSettings{SurveysStalls: true}, KeepsPassed: true}
	if len(outer.Parents) > 0 {
		plan.Tests = []string{outer.Parents[0] + wire.WithSubtests}
	}
	c := s.Suite.Case(s.Suite.Seed, plan)
	c.Args = s.Suite.ReplayArgs()
	r := s.runner.Reference(t, c) // the bound so far is that of the goal's test alone
	if r == nil || r.Test(name) == nil {
		return nil
	}
	company := companyOf(name, r)
	s.fileDataRaces(t, s.referenceRound(), r)
	if test := r.Test(name); test.Failure != nil {
		s.file(t, newSuspect(planning.SearchRound{Seed: s.Suite.Seed, Plan: plan}, r, test, false))
	}
	return company
}

func companyOf(name string, r *suite.SuiteResult) (company parallelCompany) {
	tests := runquery.TreeOf(r)
	parts := map[*suite.TestRun][]rivalTest{}
	position := map[*suite.TestRun]int{}
	var rivals []*suite.TestRun
	for i, test := range r.Tests {
		position[test] = i
		rival := tests.RivalAround(test.Name, name)
		if rival == nil {
			continue
		}
		hasVerdict := rival.State == wire.Passed || rival.State == wire.Failed
		if !hasVerdict {
			continue
		}
		if rival == test {
			rivals = append(rivals, rival)
		}
		parts[rival] = append(parts[rival], rivalOfRun(test, r))
	}
	distance := func(rival *suite.TestRun) int {
		offset := position[rival] - position[tests.RivalAround(name, rival.Name)]
		return max(offset, -offset)
	}
	slices.SortStableFunc(rivals, func(a, b *suite.TestRun) int { return distance(a) - distance(b) })
	for _, rival := range rivals {
		company = append(company, parts[rival])
	}
	return company
}

// join adds some of the company to the plan of a round, if it is that round's turn. Every other turn has the nearest tests.
func (c parallelCompany) join(r planning.SearchRound) {
	if len(c) == 0 || r.Number%rivalInterval != 0 {
		return
	}
	groups := slices.Collect(slices.Chunk(c, maxRivals))
	group := groups[0]
	if turn := r.Number / rivalInterval; turn%2 == 0 {
		group = groups[turn/2%len(groups)]
	}
	random := rand.New(rand.NewPCG(r.Seed, uint64(r.Number)))
	r.Plan.Goroutines = uint64(r.Number)
	r.Plan.Tests = slices.Clone(r.Plan.Tests)
	if r.Plan.Stalls == nil && len(r.Covers) == 0 { // the trials of requests get no stalls
		r.Plan.Stalls = map[string]wire.StallPlan{}
	}
	for _, rival := range slices.Concat(group...) {
		r.Plan.Tests = append(r.Plan.Tests, rival.name)
		isSpared := random.IntN(planning.RivalsPerFault) > 0
		if !isSpared && rival.faults != nil {
			rival.faults(r.Plan, random)
		}
	}
}
