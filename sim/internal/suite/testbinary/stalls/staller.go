package stalls

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A staller carries out the wire.StallPlan of one test.
type staller struct {
	// planned holds the stalls that have not begun.
	planned    []wire.PlannedStall
	onlyStalls bool
	// noise has what is left of its Total and Most.
	noise  wire.StallNoise
	random *rand.Rand
}

func newStaller(p wire.StallPlan) staller {
	return staller{planned: slices.Clone(p.Stalls), onlyStalls: p.OnlyStalls, noise: p.Noise, random: rand.New(rand.NewPCG(p.Noise.Seed, 0))}
}

// needs reports whether the operations with a verb must be observed.
func (s *staller) needs(verb wire.SyncVerb) bool {
	return !s.onlyStalls || slices.ContainsFunc(s.planned, func(p wire.PlannedStall) bool { return strings.HasPrefix(p.Name, string(verb)) })
}

// delayAt returns how long the goroutine of a visit stalls, which is usually 0.
func (s *staller) delayAt(v visit) time.Duration {
	for i, planned := range s.planned {
		if planned.N == v.n && planned.Name == v.use.Name {
			s.planned = slices.Delete(s.planned, i, i+1)
			return planned.Delay
		}
	}
	longest := min(s.noise.Longest, s.noise.Total)
	if s.noise.Most == 0 || longest < patched.TimerResolution || v.use.electsLeader {
		return 0
	}
	draw := s.random.Float64()
	if draw >= s.noise.Rate*v.use.Weight(v.use.count) {
		return 0
	}
	// Every order of magnitude is equally likely.
	steps := math.Round(math.Pow(float64(longest/patched.TimerResolution), s.random.Float64()))
	delay := time.Duration(steps) * patched.TimerResolution
	s.noise.Most--
	s.noise.Total -= delay
	return delay
}
