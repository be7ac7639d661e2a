package races

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// stallRounds is the state from which rounds makes the rounds that stall goroutines. Such a round has no other faults.
type stallRounds struct {
	dealt int
	// uses counts the trials at each line that have been dealt, in all tests.
	uses map[wire.StackLine]int
	// tests counts the tests that have had each trial.
	tests map[stallTrial]int
}

func newStallRounds() stallRounds {
	return stallRounds{uses: map[wire.StackLine]int{}, tests: map[stallTrial]int{}}
}

const (
	// Late and failed requests find more in a test that has any, so they get the first requestRounds. Until their trials
	// are all dealt, stalls then get one round in each wholeInterval, and afterwards every other round.
	requestRounds = 32
	// noiseInterval says which of the rounds with stalls have random ones while trials are left.
	noiseInterval = 4
	// usesPerRank is how many trials at a line make the next one there as promising as a first one of the next rank.
	usesPerRank = 8
	// A trial goes last once coveringTests tests have had it. One is too few, because only some tests notice a given order.
	coveringTests = 4
	// coveredPenalty exceeds the score of every other trial.
	coveredPenalty = 1000
)

func (all *rounds) anySubject(matches func(*subject) bool) bool {
	return slices.ContainsFunc(all.subjects, matches)
}

func (all *rounds) subjectsThat(matches func(*subject) bool) []*subject {
	return slices.DeleteFunc(slices.Clone(all.subjects), func(s *subject) bool { return !matches(s) })
}

func (s *subject) canStall() bool       { return s.stalls != nil }
func (s *subject) hasStallTrials() bool { return s.canStall() && len(s.stalls.untried) > 0 }
func (s *subject) hasRequests() bool    { return len(s.operations) > 0 }
func (s *subject) hasTrials() bool      { return len(s.untried) > 0 }

// isStallRound reports whether the round of a number stalls goroutines.
func (all *rounds) isStallRound(number int) bool {
	switch {
	case !all.anySubject((*subject).canStall):
		return false
	case !all.anySubject((*subject).hasRequests):
		return number%chanceInterval != 0
	case all.anySubject((*subject).hasTrials):
		return number > requestRounds && number%all.wholeInterval() == 1
	}
	return number > requestRounds && number%2 == 1
}

// withStalls completes a round: each test gets its next trial, or else random stalls.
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
		} else {
			r.plan.Stalls[s.name] = all.stalls.deal(s.stalls)
			r.covers[s.name] = true
		}
	}
	if isRandom { // the seed decides each select
		r.seed += uint64(r.number)
		r.plan.Goroutines = uint64(r.number * random.IntN(2))
	}
	return r
}

// deal takes a test's next trial.
func (all *stallRounds) deal(s *stallSurvey) wire.StallPlan {
	scores := make([]int, len(s.untried))
	for i, t := range s.untried {
		scores[i] = all.score(t)
	}
	best := s.untried[slices.Index(scores, slices.Min(scores))]
	all.uses[best.site]++
	all.tests[best]++
	s.untried = slices.DeleteFunc(s.untried, func(t stallTrial) bool { return t == best })
	return wire.StallPlan{Stalls: []wire.PlannedStall{best.PlannedStall}, OnlyStalls: true}
}

// score is lowest for the trial that should go first.
func (all *stallRounds) score(t stallTrial) int {
	uses := all.uses[t.site]
	score := t.rank*usesPerRank + min(uses, 2*usesPerRank)
	if uses >= coveringTests && all.tests[t] >= coveringTests {
		score += coveredPenalty
	}
	return score
}
