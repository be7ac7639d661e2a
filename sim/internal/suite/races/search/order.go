package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// This file divides the rounds among the kinds of fault. Requests come first and get most, because they find most for each CPU
// second: docs/results.md has the figures, and vmreplay test --verbose prints them for any suite.

// requestRounds is how many rounds of several tests go to requests before any other kind.
const requestRounds = 16

// openingRounds is the same for the search of a single test, which then goes on to the broad trials of all kinds.
const openingRounds = 6

// kindOfRound returns the kind of the round with a number.
func (all *rounds) kindOfRound(number int) races.KindName {
	if all.hasOneTest && number%planning.ChanceInterval != 0 {
		kind, hasBroadTrials := all.kindWithBroadTrials(number)
		if hasBroadTrials {
			return kind
		}
	}
	return all.kindInCycle(number)
}

// kindWithBroadTrials gives every other round to requests, and lets the remaining kinds take turns. Whoever selects one test
// usually has a flake of unknown cause, and a minute may hold too few rounds for the narrow trials of even one kind.
func (all *rounds) kindWithBroadTrials(number int) (_ races.KindName, ok bool) {
	others := all.kindsThat(planning.Planner.HasBroadTrials, races.OfRequests)
	isTurnOfRequests := number <= openingRounds || number%2 == 0 || len(others) == 0
	if isTurnOfRequests && all.requests.HasBroadTrials() {
		return races.OfRequests, true
	}
	if len(others) == 0 {
		return "", false
	}
	return slices.MinFunc(others, func(a, b races.KindName) int { return all.dealtOf[a] - all.dealtOf[b] }), true
}

// kindsThat returns the kinds whose planners match, apart from some, in the order of kinds.All.
func (all *rounds) kindsThat(matches func(planning.Planner) bool, besides ...races.KindName) (names []races.KindName) {
	for _, kind := range kinds.All {
		if name := kind.Name(); !slices.Contains(besides, name) && matches(all.planners[name]) {
			names = append(names, name)
		}
	}
	return names
}

// kindInCycle reserves a share of every cycle for each kind. The last round of a cycle is one of chance. While requests have
// trials, stalls get two rounds of a cycle and the clock gets one. After that, stalls get half and the clock a quarter. Any
// further kind gets the last round but one. Requests get all rounds that another kind has no use for.
func (all *rounds) kindInCycle(number int) races.KindName {
	hasRequests := all.requests.HasRandomFaults()
	if hasRequests && number <= requestRounds {
		return races.OfRequests
	}
	canStall := all.planners[races.OfStalls].HasRandomFaults()
	cycle := all.requests.WholeInterval()
	position := number % cycle
	further := all.kindsThat(planning.Planner.HasTrials, races.OfRequests, races.OfStalls, races.OfClock)
	if position == cycle-1 && len(further) > 0 {
		return further[0]
	}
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

// left estimates how many rounds the trials need that have not been dealt, given the shares of kindInCycle.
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

// hasRunAllTrials reports whether the rounds with trials are over. Unlike the count of trials, it holds even if some were lost,
// as in a round that got stuck.
func (s *suiteSearch) hasRunAllTrials() bool {
	hasDealtAll := len(s.rounds.kindsThat(planning.Planner.HasTrials)) == 0
	hasRunThose := hasDealtAll && s.Rounds >= max(s.rounds.lastWithTrials, 1)
	return s.hasEnded || hasRunThose
}
