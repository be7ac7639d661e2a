package races

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A stallTrial is one stall that a round gives to one test.
type stallTrial struct {
	wire.PlannedStall
	// site is the line of the stall, which other trials and other tests may share.
	site wire.StackLine
	// rank puts the trials that find most before the others.
	rank int
}

// A stallSurvey holds what the reference run shows of one test's goroutines.
type stallSurvey struct {
	stallLimits
	untried []stallTrial
	// weight is the sum of wire.SyncPlace.Weight over the visits.
	weight float64
}

// stallSurveyOf returns nil for a test that has only one goroutine, since no stall reorders anything there.
func stallSurveyOf(test *suite.TestRun, r *suite.SuiteResult) *stallSurvey {
	if test.Sync == nil {
		return nil
	}
	places := slices.DeleteFunc(slices.Clone(test.Sync.Places), func(p wire.SurveyedPlace) bool { return p.IsLeftover && len(test.Operations) == 0 })
	hasSecond := slices.ContainsFunc(places, func(p wire.SurveyedPlace) bool { return !p.OnTest || p.Verb == wire.SyncStart })
	isOnlyGoroutine := !hasSecond && !test.Sync.IsParallel
	if len(places) == 0 || isOnlyGoroutine {
		return nil
	}
	s := &stallSurvey{stallLimits: stallLimitsOf(test, r)}
	for i := range places {
		s.cover(&places[i])
		for n := range places[i].Count {
			s.weight += places[i].Weight(n + 1)
		}
	}
	return s
}

// cover adds the trials of a place. Its most promising visit gets every length, and its other visits the usual one.
func (s *stallSurvey) cover(p *wire.SurveyedPlace) {
	add := func(n int, delay time.Duration, penalty int) {
		stall := wire.PlannedStall{SyncPoint: wire.SyncPoint{Name: p.Name, N: n}, Delay: delay}
		s.untried = append(s.untried, stallTrial{stall, p.Site, rankOfPlace(p) + penalty})
	}
	var visits []int
	for _, n := range slices.Concat(p.Contended, p.Visits) {
		if !slices.Contains(visits, n) {
			visits = append(visits, n)
		}
	}
	for i, n := range visits {
		add(n, s.long, min(i, 3))
	}
	for i, delay := range s.outlasting {
		add(visits[0], delay, 1+i)
	}
	if s.long > briefStall {
		add(visits[0], briefStall, 2)
	}
}

// rankOfPlace prefers the user's code to a library's, and the places at which another goroutine comes next.
func rankOfPlace(p *wire.SurveyedPlace) int {
	rank := 0
	if !p.IsOwn {
		rank++
	}
	if len(p.Stack) == 0 {
		rank++
	}
	switch {
	case len(p.Contended) > 0 || p.Verb == wire.SyncStart:
	case p.Verb == wire.SyncSpawn || p.Verb == wire.SyncResume:
		rank++
	default:
		rank += 2
	}
	return rank
}

// A random plan has up to maxExpectedStalls on average, and never more than maxRandomStalls, so that it shrinks quickly.
const maxExpectedStalls, maxRandomStalls = 6, 12

// randomPlan stalls a few goroutines anywhere, also at places that the reference run has not come to.
func (s *stallSurvey) randomPlan(random *rand.Rand) wire.StallPlan {
	const maxRate = 0.5 // stalling every goroutine changes as little as stalling none
	expected := 1 + random.IntN(maxExpectedStalls)
	lengths := []time.Duration{s.short, s.long}
	return wire.StallPlan{Noise: wire.StallNoise{
		Seed:    random.Uint64(),
		Rate:    min(float64(expected)/s.weight, maxRate),
		Longest: lengths[random.IntN(len(lengths))],
		Total:   s.allowance,
		Most:    maxRandomStalls,
	}}
}
