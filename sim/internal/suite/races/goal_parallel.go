package races

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A parallelCompany holds the tests that Go may run at the same time as the test of a ReportedFailure, each followed by its
// subtests. Those that are declared nearest to that test come first, because they are the most likely to share its state.
type parallelCompany [][]*subject

const (
	// rivalInterval says which rounds run other parallel tests, and maxRivals how many.
	rivalInterval, maxRivals = 3, 16
	// One of rivalsPerFault gets faults. The others are quick, so that many of them pass while one test is late.
	rivalsPerFault = 4
)

// surveyRivals runs the tests beside the goal's, if the reference run shows that one to be parallel.
func (s *search) surveyRivals(t *loop.T, reference *suite.SuiteResult) parallelCompany {
	name := s.options.Goal.test()
	outer := treeOf(reference).outermostParallel(name)
	if outer == nil || len(reference.Order) > 0 || !s.rounds.isSubject(name) {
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
		s.file(t, newSuspect(round{seed: s.Suite.Seed, plan: plan}, r, test, false))
	}
	return company
}

func companyOf(name string, r *suite.SuiteResult) (company parallelCompany) {
	tests := treeOf(r)
	parts := map[*suite.TestRun][]*subject{}
	position := map[*suite.TestRun]int{}
	var rivals []*suite.TestRun
	for i, test := range r.Tests {
		position[test] = i
		rival := tests.rivalAround(test.Name, name)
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
		parts[rival] = append(parts[rival], &subject{name: test.Name, survey: surveyOf(test, false), stalls: stallSurveyOf(test, r)})
	}
	distance := func(rival *suite.TestRun) int {
		offset := position[rival] - position[tests.rivalAround(name, rival.Name)]
		return max(offset, -offset)
	}
	slices.SortStableFunc(rivals, func(a, b *suite.TestRun) int { return distance(a) - distance(b) })
	for _, rival := range rivals {
		company = append(company, parts[rival])
	}
	return company
}

// join adds some of the company to the plan of a round, if it is that round's turn. Every other turn has the nearest tests.
func (c parallelCompany) join(r round) {
	if len(c) == 0 || r.number%rivalInterval != 0 {
		return
	}
	groups := slices.Collect(slices.Chunk(c, maxRivals))
	group := groups[0]
	if turn := r.number / rivalInterval; turn%2 == 0 {
		group = groups[turn/2%len(groups)]
	}
	random := rand.New(rand.NewPCG(r.seed, uint64(r.number)))
	r.plan.Goroutines = uint64(r.number)
	r.plan.Tests = slices.Clone(r.plan.Tests)
	if r.plan.Stalls == nil && len(r.covers) == 0 { // the trials of requests get no stalls
		r.plan.Stalls = map[string]wire.StallPlan{}
	}
	for _, rival := range slices.Concat(group...) {
		r.plan.Tests = append(r.plan.Tests, rival.name)
		isSpared := random.IntN(rivalsPerFault) > 0
		switch {
		case isSpared:
		case rival.hasRequests():
			r.plan.Rules[rival.name] = rival.randomRule(random)
		case rival.canStall() && r.plan.Stalls != nil:
			r.plan.Stalls[rival.name] = rival.stalls.randomPlan(random)
		}
	}
}
