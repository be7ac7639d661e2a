package races

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// stallRounds is the state from which rounds makes the rounds that stall goroutines. Such a round has no other faults.
type stallRounds struct {
	dealt int
	// uses counts the trials at each line that have been dealt, in all tests.
	uses map[wire.StackLine]int
	// tests counts the tests that have had a trial with each aim.
	tests map[stallAim]int
}

func newStallRounds() stallRounds {
	return stallRounds{uses: map[wire.StackLine]int{}, tests: map[stallAim]int{}}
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

// withStalls completes a round: each test gets its next trials, or else random stalls.
func (all *rounds) withStalls(r round) round {
	all.stalls.dealt++
	r.plan.Stalls = map[string]wire.StallPlan{}
	isRandom := all.stalls.dealt%noiseInterval == 0 || !all.anySubject((*subject).hasStallTrials)
	wanted := (*subject).hasStallTrials
	if isRandom {
		wanted = (*subject).canStall
	}
	random := rand.New(rand.NewPCG(all.seed, uint64(r.number)))
	stalled := all.narrow(&r, wanted)
	if all.stalls.dealt%2 == 1 {
		stalled = fewParallel(stalled, random)
	}
	for _, s := range stalled {
		if isRandom {
			r.plan.Stalls[s.name] = s.stalls.randomPlan(random)
			continue
		}
		pack := all.stalls.deal(s.stalls)
		r.plan.Stalls[s.name] = planOf(pack)
		r.covers[s.name] = len(pack)
	}
	if isRandom { // the seed decides each select
		r.seed += uint64(r.number)
		r.plan.Goroutines = uint64(r.number * random.IntN(2))
	}
	return r
}

// deal takes a test's next trial, and with it the most promising ones that fit beside it.
func (all *stallRounds) deal(s *stallSurvey) (pack []stallTrial) {
	scores := map[stallAim]int{}
	for _, t := range s.untried {
		scores[t.aim] = all.score(t)
	}
	slices.SortStableFunc(s.untried, func(a, b stallTrial) int { return scores[a.aim] - scores[b.aim] })
	pack, s.untried = s.nextPack(s.untried)
	for _, t := range pack {
		all.uses[t.aim.line]++
		all.tests[t.aim]++
	}
	return pack
}

// nextPack divides trials into the first ones that fit into one round, and the others.
func (s *stallSurvey) nextPack(trials []stallTrial) (pack, left []stallTrial) {
	for i, t := range trials {
		switch {
		case len(pack) == maxPacked:
			return pack, append(left, trials[i:]...)
		case s.fits(t, pack):
			pack = append(pack, t)
		default:
			left = append(left, t)
		}
	}
	return pack, left
}

func planOf(pack []stallTrial) wire.StallPlan {
	plan := wire.StallPlan{OnlyStalls: true}
	for _, t := range pack {
		plan.Stalls = append(plan.Stalls, t.PlannedStall)
		if t.aim.hasPartner {
			plan.Stalls = append(plan.Stalls, t.partner)
		}
	}
	return plan
}

// fits reports whether a round that has some trials can take one more, without using up the test's time.
func (s *stallSurvey) fits(t stallTrial, pack []stallTrial) bool {
	if len(pack) == 0 {
		return true
	}
	total := t.Delay
	for _, other := range pack {
		if t.interferes(other) {
			return false
		}
		total += other.Delay
	}
	return total <= s.total
}

// interferes reports whether one of two stalls would probably undo the order that the other is meant to cause.
func (t stallTrial) interferes(other stallTrial) bool {
	if t.holdsTest != other.holdsTest || t.SyncPoint == other.SyncPoint { // a late test waits for a late controller
		return true
	}
	apart := (t.at - other.at).Abs()
	holdsRival := t.goroutine == other.rival || t.rival == other.goroutine
	if holdsRival {
		return apart < max(t.Delay, other.Delay)
	}
	// After the first of two stalls between one wait and the next, the rival has already passed both.
	return t.goroutine == other.goroutine && apart < time.Microsecond
}

// score is lowest for the trial that should go first.
func (all *stallRounds) score(t stallTrial) int {
	score := t.rank*usesPerRank + min(all.uses[t.aim.line], 2*usesPerRank)
	if all.tests[t.aim] >= coveringTests {
		score += coveredPenalty
	}
	return score
}

// roundsLeft returns about how many rounds with trials the untried ones need.
func (s *stallSurvey) roundsLeft() (rounds int) {
	for left := s.untried; len(left) > 0; rounds++ {
		_, left = s.nextPack(left)
	}
	return rounds
}
