package request

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// A RequestPlanner implements planning.Planner for the faults of requests.
type RequestPlanner struct {
	searched *planning.SearchedSuite
	// tests holds the survey of each searched test, by name.
	tests map[string]*plannedTest
	// uses counts the trials of each place that have been dealt, in all tests.
	uses      map[string]int
	shortlist shortlist
}

// A plannedTest is a surveyed test with the trials that have not been dealt.
type plannedTest struct {
	*survey
	// held are those among them that Offer has held back, and untried the others.
	untried, held []trial
}

func newRequestPlanner(of *planning.SearchedSuite) *RequestPlanner {
	return &RequestPlanner{searched: of, tests: map[string]*plannedTest{}, uses: map[string]int{}}
}

// Add implements planning.Planner. In a suite with a cluster, even a test without requests may depend on another seed.
func (p *RequestPlanner) Add(test *suite.TestRun, reference *suite.SuiteResult) ([]planning.TrialKey, bool) {
	s := surveyOf(test, p.searched.MayFailWrites)
	trials := s.trials()
	keyOf := planning.KeyMaker(races.OfRequests, test.Name)
	for i, t := range trials {
		trials[i].TrialKey = keyOf(t.name)
	}
	p.tests[test.Name] = &plannedTest{survey: s, untried: trials}
	return planning.KeysOf(trials...), reference.Operations > 0
}

// Offer implements planning.Planner. Another search has covered the places of the trials that are held back. A shortlist
// would lack the tests that get trials again.
func (p *RequestPlanner) Offer(isDue func(planning.TrialKey) bool) {
	clear(p.uses)
	for _, test := range p.tests {
		test.untried, test.held = planning.Divide(isDue, test.untried, test.held)
		for _, t := range test.held {
			p.uses[t.place]++
		}
	}
	p.shortlist.restart()
}

func (p *RequestPlanner) hasTrialsFor(s *planning.SearchedTest) bool {
	return len(p.tests[s.Name].untried) > 0
}

// HasTrials implements planning.Planner.
func (p *RequestPlanner) HasTrials() bool { return p.searched.AnyTest(p.hasTrialsFor) }

// HasBroadTrials implements planning.Planner.
func (p *RequestPlanner) HasBroadTrials() bool {
	isBroad := func(t trial) bool { return t.rank == rankBroad }
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool { return slices.ContainsFunc(p.tests[s.Name].untried, isBroad) })
}

// HasRandomFaults implements planning.Planner. Without any request, Fill can still vary the seed.
func (p *RequestPlanner) HasRandomFaults() bool {
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool { return len(p.tests[s.Name].operations) > 0 })
}

// RoundsLeft implements planning.Planner. The test with the most trials decides.
func (p *RequestPlanner) RoundsLeft() (left int) {
	for _, s := range p.searched.Tests {
		left = max(left, len(p.tests[s.Name].untried))
	}
	return left
}

// Fill implements planning.Planner. The last round of each cycle has no faults, but another seed and order of goroutines.
func (p *RequestPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	all := p.searched
	if !all.HasSpecs {
		all.Narrow(&r, func(*planning.SearchedTest) bool { return true })
	}
	isChance := r.Number%p.WholeInterval() == 0
	if !isChance && p.usesShortlist() {
		r.Plan.Tests = p.shortlist.current.tests
	}
	for i, s := range all.Tests {
		switch test := p.tests[s.Name]; {
		case isChance:
		case len(test.untried) > 0 && r.Company == nil:
			next := p.deal(test)
			r.Plan.Rules[s.Name] = next.rule
			r.Covers[s.Name] = planning.KeysOf(next)
		default:
			r.Plan.Rules[s.Name] = test.randomRule(rand.New(rand.NewPCG(all.Seed+uint64(i)<<32, all.DrawOf(r))))
		}
	}
	p.advanceShortlist()
	shufflesSpecs := isChance && all.HasSpecs && len(all.Tests) > 1
	r.NeedsOwnProcess = r.Company != nil || shufflesSpecs
	if r.Company != nil {
		r.Plan.Tests = r.Company
	} else if len(r.Covers) == 0 {
		r.Seed = all.Seed + all.DrawOf(r)
		r.Plan.Goroutines = all.DrawOf(r)
	}
	return r
}

// deal takes a test's next trial. Within a rank, that is the one whose place the other tests have covered least.
func (p *RequestPlanner) deal(test *plannedTest) trial {
	best := slices.MinFunc(test.untried, func(a, b trial) int {
		return cmp.Or(p.currentRank(a)-p.currentRank(b), p.uses[a.place]-p.uses[b.place])
	})
	p.uses[best.place]++
	test.untried = slices.DeleteFunc(test.untried, func(t trial) bool { return t.place == best.place })
	return best
}

// currentRank puts a trial last once another test has covered its place. A broad trial keeps its rank, because it is about
// the test's own steps.
func (p *RequestPlanner) currentRank(t trial) int {
	if t.blocksList {
		return rankBroad
	}
	if t.rank == rankBroad || p.uses[t.place] == 0 {
		return t.rank
	}
	return t.rank + rankSecond
}
