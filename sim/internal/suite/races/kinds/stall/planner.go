package stall

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// fewParallel keeps the searched tests in a few of the parallel tests, and all sequential ones. If every parallel test stalls,
// they all move by about the same time and keep their order.
func fewParallel(subjects []*planning.SearchedTest, random *rand.Rand) []*planning.SearchedTest {
	var names []string
	for _, s := range subjects {
		if s.ParallelTest != "" && !slices.Contains(names, s.ParallelTest) {
			names = append(names, s.ParallelTest)
		}
	}
	isSpared := map[string]bool{}
	for i, rank := range random.Perm(len(names)) {
		isSpared[names[i]] = rank%planning.RivalsPerFault != 0
	}
	return slices.DeleteFunc(slices.Clone(subjects), func(s *planning.SearchedTest) bool { return isSpared[s.ParallelTest] })
}

// A stallPlanner implements planning.Planner and planning.AimingPlanner for stalls.
type stallPlanner struct {
	searched *planning.SearchedSuite
	// surveys holds the survey of each test that can stall, by name.
	surveys map[string]*stallSurvey
	// dealt counts the rounds with stalls.
	dealt int
	// uses counts the trials at each line that have been dealt, in all tests.
	uses map[wire.StackLine]int
	// tests counts the tests that have had a trial with each aim.
	tests map[stallAim]int
}

func newStallPlanner(of *planning.SearchedSuite) *stallPlanner {
	return &stallPlanner{searched: of, surveys: map[string]*stallSurvey{}, uses: map[wire.StackLine]int{}, tests: map[stallAim]int{}}
}

// Add implements planning.Planner.
func (p *stallPlanner) Add(test *suite.TestRun, reference *suite.SuiteResult) ([]planning.TrialKey, bool) {
	s := stallSurveyOf(test, reference, p.searched.IsChanged)
	if s == nil {
		return nil, false
	}
	for i, t := range s.Spare {
		s.Spare[i].nearness = p.searched.Nearness(t.aim.line, t.aim.rival)
	}
	p.surveys[test.Name] = s
	return nil, true
}

// ChooseTrials implements planning.AimingPlanner. A round of a suite with a cluster runs all tests, so there no test is cheaper
// than another.
func (p *stallPlanner) ChooseTrials() []planning.TrialKey {
	var pools []planning.PricedPool[stallTrial]
	for _, test := range p.searched.TestsThat(p.canStall) {
		cost := planning.PointsPerRound
		if unit := p.searched.Units[test.Name]; unit != nil {
			cost += unit.Points
		}
		pools = append(pools, planning.PricedPool[stallTrial]{TrialPool: &p.surveys[test.Name].TrialPool, Test: test.Name, Cost: cost})
	}
	return planning.Choose(pools, p.aimsInPlan)
}

// aimsInPlan returns the aims of a test's trial that the plan has to cover. A change that removes a wait or a lock lets lines race
// that are far from the change, so a test that runs the change has all its stalls.
func (p *stallPlanner) aimsInPlan(test string, t stallTrial) []planning.Aim {
	aims := t.plannedAims(p.searched)
	involvement := p.searched.InvolvementOf(test)
	isBroad := t.rank == rankOwnPair || t.IsInSetUp()
	isBroadOfExposedTest := isBroad && involvement == planning.Exposed
	if isBroadOfExposedTest || involvement == planning.RunsChange {
		return aims
	}
	return p.searched.PlannedAims(test, aims, false)
}

// Offer implements planning.Planner. Another search has covered the aims of the trials that are held back.
func (p *stallPlanner) Offer(isDue func(planning.TrialKey) bool) {
	clear(p.uses)
	clear(p.tests)
	for _, s := range p.surveys {
		s.Offer(isDue)
		p.countUses(s.Held)
	}
}

func (p *stallPlanner) canStall(s *planning.SearchedTest) bool { return p.surveys[s.Name] != nil }

func (p *stallPlanner) hasTrialsFor(s *planning.SearchedTest) bool {
	return p.canStall(s) && len(p.surveys[s.Name].Untried) > 0
}

func (p *stallPlanner) hasSpareFor(s *planning.SearchedTest) bool {
	return p.canStall(s) && len(p.surveys[s.Name].Spare) > 0
}

// HasTrials implements planning.Planner.
func (p *stallPlanner) HasTrials() bool { return p.searched.AnyTest(p.hasTrialsFor) }

// broadRounds is how many rounds hold the most promising stalls. Each has up to maxPacked of them.
const broadRounds = 2

// HasBroadTrials implements planning.Planner.
func (p *stallPlanner) HasBroadTrials() bool { return p.dealt < broadRounds && p.HasTrials() }

// HasRandomFaults implements planning.Planner.
func (p *stallPlanner) HasRandomFaults() bool { return len(p.surveys) > 0 }

// RoundsLeft implements planning.Planner. It counts the rounds with random stalls too, and those that spare a parallel test.
func (p *stallPlanner) RoundsLeft() (left int) {
	for _, s := range p.searched.TestsThat(p.hasTrialsFor) {
		needed := planning.DivideUp(p.surveys[s.Name].roundsLeft()*noiseInterval, noiseInterval-1)
		if s.ParallelTest != "" {
			needed *= 2
		}
		left = max(left, needed)
	}
	return left
}

const (
	// noiseInterval says which of the rounds with stalls have random ones while trials are left.
	noiseInterval = 4
	// usesPerRank is how many trials at a line make the next one there as promising as a first one of the next rank.
	usesPerRank = 8
	// A trial goes last once coveringTests tests have had its aim. One is too few, because only some tests notice a given order.
	coveringTests = 4
	// coveredPenalty exceeds the score of every other trial.
	coveredPenalty = 1000
	// maxPacked is the most trials that one test gets in a round. Shrinking that many takes about five runs.
	maxPacked = 8
)

// Fill implements planning.Planner. A test gets as many trials as fit into one round.
func (p *stallPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	p.dealt++
	r.Plan.Stalls = map[string]wire.StallPlan{}
	r.Packs = map[string]planning.TrialPack{}
	wanted := p.hasTrialsFor
	if !p.HasTrials() {
		wanted = p.hasSpareFor
	}
	isRandom := p.dealt%noiseInterval == 0 || !p.searched.AnyTest(wanted)
	if isRandom || p.searched.Units == nil { // without units, the round runs all tests anyway
		wanted = p.canStall
	}
	draw := p.searched.DrawOf(r)
	random := rand.New(rand.NewPCG(p.searched.Seed, draw))
	stalled := p.searched.Narrow(&r, wanted)
	if p.dealt%2 == 1 {
		stalled = fewParallel(stalled, random)
	}
	for _, s := range stalled {
		if isRandom {
			r.Plan.Stalls[s.Name] = p.surveys[s.Name].randomPlan(random)
			continue
		}
		survey := p.surveys[s.Name]
		var pack []stallTrial
		pack, survey.Untried = p.deal(survey, nil, survey.Untried)
		if len(pack) > 0 {
			r.Covers[s.Name] = planning.KeysOf(pack...)
		}
		// No memory has the spare trials, so each search takes them in another order.
		random.Shuffle(len(survey.Spare), func(i, k int) { survey.Spare[i], survey.Spare[k] = survey.Spare[k], survey.Spare[i] })
		pack, survey.Spare = p.deal(survey, pack, survey.Spare)
		if len(pack) == 0 {
			continue
		}
		r.Plan.Stalls[s.Name] = planOf(pack)
		r.Packs[s.Name] = &dealtStalls{trials: pack}
		if slices.ContainsFunc(pack, stallTrial.IsInSetUp) { // a repetition has no set-up
			r.NeedsOwnProcess = true
		}
	}
	if isRandom { // the seed decides each select
		r.Seed += draw
		r.Plan.Goroutines = draw * uint64(random.IntN(2))
	}
	return r
}

// deal adds the most promising of some trials to a pack, as far as they fit, and returns the others too.
func (p *stallPlanner) deal(s *stallSurvey, pack, trials []stallTrial) (filled, left []stallTrial) {
	if len(pack) == maxPacked {
		return pack, trials
	}
	scores := map[stallAim]int{}
	for _, t := range trials {
		scores[t.aim] = p.score(t)
	}
	slices.SortStableFunc(trials, func(a, b stallTrial) int { return scores[a.aim] - scores[b.aim] })
	filled, left = s.fill(pack, trials)
	p.countUses(filled[len(pack):])
	return filled, left
}

func (p *stallPlanner) countUses(trials []stallTrial) {
	for _, t := range trials {
		p.uses[t.aim.line]++
		p.tests[t.aim]++
	}
}

// score is lowest for the trial that should go first.
func (p *stallPlanner) score(t stallTrial) int {
	score := t.rank*usesPerRank + min(p.uses[t.aim.line], 2*usesPerRank)
	if p.tests[t.aim] >= coveringTests {
		score += coveredPenalty
	}
	return score - t.nearness
}

// roundsLeft returns about how many rounds with trials the untried ones need.
func (s *stallSurvey) roundsLeft() (rounds int) {
	for left := s.Untried; len(left) > 0; rounds++ {
		_, left = s.fill(nil, left)
	}
	return rounds
}
