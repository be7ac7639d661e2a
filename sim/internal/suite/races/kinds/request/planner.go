package request

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// A RequestPlanner implements planning.Planner and planning.AimingPlanner for the faults of requests.
type RequestPlanner struct {
	searched *planning.SearchedSuite
	// tests holds the survey of each test by name, and added in the order of Add.
	tests map[string]*plannedTest
	added []*plannedTest
	// uses counts the trials of each place that have been dealt, in all tests.
	uses      map[string]int
	shortlist shortlist
	sequels   sequels
}

// A plannedTest is a surveyed test with the trials that have not been dealt.
type plannedTest struct {
	*survey
	planning.TrialPool[trial]
}

func newRequestPlanner(of *planning.SearchedSuite) *RequestPlanner {
	return &RequestPlanner{searched: of, tests: map[string]*plannedTest{}, uses: map[string]int{}, sequels: newSequels()}
}

// Add implements planning.Planner. In a suite with a cluster, even a test without requests may depend on another seed.
func (p *RequestPlanner) Add(test *suite.TestRun, reference *suite.SuiteResult) ([]planning.TrialKey, bool) {
	s := surveyOf(test, p.searched)
	planned := &plannedTest{survey: s, Spare: s.trials()}
	p.tests[test.Name] = planned
	p.added = append(p.added, planned)
	p.sequels.noteLines(test)
	p.sequels.noteAims(planned.Spare)
	return nil, reference.Operations > 0
}

// testOverhead is the cost of a test without any operation, in operations.
const testOverhead = 20

// ChooseTrials implements planning.AimingPlanner.
func (p *RequestPlanner) ChooseTrials() []planning.TrialKey {
	var pools []planning.PricedPool[trial]
	for _, test := range p.added {
		pools = append(pools, planning.PricedPool[trial]{TrialPool: &test.TrialPool, Test: test.test, Cost: testOverhead + len(test.operations)})
	}
	return planning.Choose(pools, func(test string, t trial) []planning.Aim {
		return p.searched.PlannedAims(test, t.aims, t.rank == rankBroad)
	})
}

// Offer implements planning.Planner. Another search has covered the places of the trials that are held back. A shortlist
// would lack the tests that get trials again.
func (p *RequestPlanner) Offer(isDue func(planning.TrialKey) bool) {
	clear(p.uses)
	for _, test := range p.tests {
		test.Offer(isDue)
		for _, t := range test.Held {
			p.uses[t.place]++
		}
	}
	p.shortlist.restart()
}

func (p *RequestPlanner) hasTrialsFor(s *planning.SearchedTest) bool {
	return len(p.tests[s.Name].Untried) > 0
}

// HasTrials implements planning.Planner.
func (p *RequestPlanner) HasTrials() bool { return p.searched.AnyTest(p.hasTrialsFor) }

// HasBroadTrials implements planning.Planner.
func (p *RequestPlanner) HasBroadTrials() bool {
	isBroad := func(t trial) bool { return t.rank == rankBroad }
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool { return slices.ContainsFunc(p.tests[s.Name].Untried, isBroad) })
}

// HasRandomFaults implements planning.Planner. Without any request, Fill can still vary the seed.
func (p *RequestPlanner) HasRandomFaults() bool {
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool { return len(p.tests[s.Name].operations) > 0 })
}

// RoundsLeft implements planning.Planner. The test with the most packs decides.
func (p *RequestPlanner) RoundsLeft() (most int) {
	for _, test := range p.added {
		rounds := 0
		for left := test.Untried; len(left) > 0; rounds++ {
			_, left = test.divide(left)
		}
		most = max(most, rounds)
	}
	return most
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
	r.Packs = map[string]planning.TrialPack{}
	for i, s := range all.Tests {
		switch test := p.tests[s.Name]; {
		case isChance:
		case len(test.Untried) > 0 && r.Company == nil:
			var next pack
			next, test.Untried = p.deal(test.survey, test.Untried)
			dealt := test.dealt(next...)
			r.Plan.Rules[s.Name] = dealt.rule()
			r.Packs[s.Name] = dealt
			r.Covers[s.Name] = planning.KeysOf(next...)
		case isLeftOut(r, s.Name):
		default:
			r.Plan.Rules[s.Name] = p.unplannedRule(test, rand.New(rand.NewPCG(all.Seed+uint64(i)<<32, all.DrawOf(r))))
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

func isLeftOut(r planning.SearchRound, test string) bool {
	return r.Company == nil && r.Plan.Tests != nil && !slices.Contains(r.Plan.Tests, test)
}

// unplannedRule returns the faults of a test that has had its planned trials: a sequel, some spare trials, or random ones.
func (p *RequestPlanner) unplannedRule(test *plannedTest, random *rand.Rand) suite.Rule {
	if sequel, ok := p.sequels.take(test.test); ok {
		return test.dealt(sequel).rule()
	}
	if len(test.Spare) == 0 {
		return test.randomRule(random)
	}
	// No memory has the spare trials, so each search takes them in another order.
	random.Shuffle(len(test.Spare), func(i, k int) { test.Spare[i], test.Spare[k] = test.Spare[k], test.Spare[i] })
	var next pack
	next, test.Spare = p.deal(test.survey, test.Spare)
	return test.dealt(next...).rule()
}

// deal divides a test's trials into the next pack and the others. Within a rank, the trial goes first that is nearest to the
// change, and then the one whose place the other tests have covered least.
func (p *RequestPlanner) deal(test *survey, trials []trial) (next pack, left []trial) {
	slices.SortStableFunc(trials, func(a, b trial) int {
		return cmp.Or(p.currentRank(a)-p.currentRank(b), b.nearness-a.nearness, p.uses[a.place]-p.uses[b.place])
	})
	next, left = test.divide(trials)
	for _, t := range next {
		p.uses[t.place]++
	}
	return next, left
}

// currentRank puts a trial last once another test has covered its place. A broad trial keeps its rank, because it is about
// the test's own steps. A trial near the change gains a rank.
func (p *RequestPlanner) currentRank(t trial) int {
	if t.blocksList {
		return rankBroad
	}
	if t.nearness > 0 {
		return max(t.rank-1, rankBroad)
	}
	if t.rank == rankBroad || p.uses[t.place] == 0 {
		return t.rank
	}
	return t.rank + rankSecond
}
