package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// requestRounds is how many rounds go to requests before any other kind. Their broad trials find most.
const requestRounds = 16

// kindOfRound returns the kind of the round with a number. Each kind has a reserved share of every cycle, and the last round
// of a cycle is one of chance.
func (all *rounds) kindOfRound(number int) races.KindName {
	hasRequests := all.requests.HasRandomFaults()
	if hasRequests && number <= requestRounds {
		return races.OfRequests
	}
	canStall := all.planners[races.OfStalls].HasRandomFaults()
	cycle := all.requests.WholeInterval()
	position := number % cycle
	var isForStalls, isForClock bool
	switch {
	case position == 0:
	case !hasRequests:
		isForStalls = true
		isForClock = position%4 == 3 || !canStall
	case all.requests.HasTrials():
		isForStalls = position == 1 || position == 1+cycle/2
		isForClock = position == 3
	default:
		isForStalls = position%2 == 1
		isForClock = position%4 == 2
	}
	switch {
	case isForClock && all.planners[races.OfClock].HasTrials():
		return races.OfClock
	case isForStalls && canStall:
		return races.OfStalls
	}
	return races.OfRequests
}

func (s *suiteSearch) hasUntriedTrials() bool {
	all := s.AllTrials()
	return all.Tried < all.Planned
}

// roundsLeft returns races.SuiteReport.RoundsLeft. Rounds are dealt ahead of their runs, so some trials may be dealt and untried.
func roundsLeft(s *suiteSearch) int {
	left := s.rounds.left()
	if s.hasUntriedTrials() && s.options.Shards == 0 {
		left += s.rounds.dealt - s.Rounds
	}
	return left
}

// left estimates how many rounds the trials need that have not been dealt, given the shares of kindOfRound.
func (all *rounds) left() int {
	total := 0
	for _, p := range all.planners {
		total += p.RoundsLeft()
	}
	withTrials := planning.DivideUp(total*planning.ChanceInterval, planning.ChanceInterval-1)
	requests := all.requests.RoundsLeft()
	forStalls := 2 * all.planners[races.OfStalls].RoundsLeft()
	forClock := 4 * all.planners[races.OfClock].RoundsLeft()
	if all.requests.HasRandomFaults() { // random faults of requests keep their share
		return max(withTrials, requests+forStalls, requests+forClock)
	}
	if all.planners[races.OfStalls].HasRandomFaults() {
		return max(withTrials, forClock)
	}
	return withTrials
}
