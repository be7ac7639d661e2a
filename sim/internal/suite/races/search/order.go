package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// This file divides the rounds among the kinds of fault, by the shares in kinds.All.

// requestRounds is the most rounds of several tests that go to the broad trials of requests before any other kind has one.
// Those trials explain a race better than a stall that leads to the same order.
const requestRounds = 16

// openingRounds is the same for the search of a single test, which then goes on to the broad trials of all kinds.
const openingRounds = 6

// kindOfRound returns the kind of the round with a number.
func (all *rounds) kindOfRound(number int) races.KindName {
	if all.onlyTrials {
		return all.kindWithTrials()
	}
	if all.hasOneTest && number%planning.ChanceInterval != 0 {
		kind, hasBroadTrials := all.kindWithBroadTrials(number)
		if hasBroadTrials {
			return kind
		}
	}
	return all.kindInCycle(number)
}

// kindWithTrials begins with the broad trials of requests, and then lets the kinds that have trials take turns. After the last
// trial, it returns the kind that fills rounds with random faults.
func (all *rounds) kindWithTrials() races.KindName {
	candidates := all.kindsThat(planning.Planner.HasTrials)
	if len(candidates) == 0 || all.isOpening() {
		return kinds.Usual
	}
	return all.leastDealt(candidates)
}

func (all *rounds) isOpening() bool {
	return all.dealt <= requestRounds && all.requests.HasBroadTrials()
}

func (all *rounds) leastDealt(candidates []races.KindName) races.KindName {
	return slices.MinFunc(candidates, func(a, b races.KindName) int { return all.dealtOf[a] - all.dealtOf[b] })
}

// kindWithBroadTrials gives every other round to requests, and lets the remaining kinds take turns. Whoever selects one test
// usually has a flake of unknown cause, and a minute may hold too few rounds for the narrow trials of even one kind.
func (all *rounds) kindWithBroadTrials(number int) (_ races.KindName, ok bool) {
	others := all.kindsThat(planning.Planner.HasBroadTrials, kinds.Usual)
	isTurnOfRequests := all.dealt <= openingRounds || number%2 == 0 || len(others) == 0
	if isTurnOfRequests && all.requests.HasBroadTrials() {
		return kinds.Usual, true
	}
	if len(others) == 0 {
		return "", false
	}
	return all.leastDealt(others), true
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

// phase returns the column of kinds.All that applies now, and the length of its cycle.
func (all *rounds) phase() (_ kinds.SearchPhase, cycle int) {
	switch {
	case !all.requests.HasRandomFaults():
		return kinds.NoRequests, planning.ChanceInterval
	case all.requests.HasTrials():
		return kinds.Early, all.requests.WholeInterval()
	}
	return kinds.Late, planning.ChanceInterval
}

// kindInCycle returns the kind whose share includes a round. The last round of a cycle is one of chance. A round for which
// no kind has a use goes to requests, or to any other kind if the suite sends none.
func (all *rounds) kindInCycle(number int) races.KindName {
	phase, cycle := all.phase()
	position := number % cycle
	if all.isOpening() || position == 0 {
		return kinds.Usual
	}
	candidates := all.kindsThat(canFillRound)
	for _, row := range slices.Backward(kinds.All) {
		if row.Shares[phase].Has(position, cycle) && slices.Contains(candidates, row.Name()) {
			return row.Name()
		}
	}
	if len(candidates) == 0 {
		return kinds.Usual
	}
	return candidates[0]
}

func canFillRound(p planning.Planner) bool { return p.HasTrials() || p.HasRandomFaults() }

func (s *suiteSearch) hasUntriedTrials() bool {
	all := s.AllTrials()
	return all.Tried < all.Planned
}

// roundsLeft returns races.SuiteReport.RoundsLeft. Rounds are dealt ahead of their runs, so some trials may be dealt and untried.
func roundsLeft(s *suiteSearch) int {
	left := s.rounds.left()
	if s.hasUntriedTrials() && !s.options.dividesRounds() {
		left += s.rounds.dealt - s.Rounds
	}
	return left
}

// left estimates how many rounds the trials need that have not been dealt, given the shares of the kinds.
func (all *rounds) left() int {
	total := 0
	for _, p := range all.planners {
		total += p.RoundsLeft()
	}
	withTrials := planning.DivideUp(total*planning.ChanceInterval, planning.ChanceInterval-1)
	if len(all.kindsThat(planning.Planner.HasRandomFaults)) == 0 {
		return withTrials
	}
	phase := kinds.NoRequests
	if all.requests.HasRandomFaults() {
		phase = kinds.Late
	}
	slowest := 0 // random faults keep their share, so each kind's trials need whole cycles
	for _, row := range kinds.All[1:] {
		slowest = max(slowest, all.planners[row.Name()].RoundsLeft()*planning.ChanceInterval/row.Shares[phase].Weight)
	}
	return max(withTrials, all.requests.RoundsLeft()+slowest)
}

// hasRunAllTrials reports whether the rounds with trials are over. Unlike the count of trials, it holds even if some were lost,
// as in a round that got stuck.
func (s *suiteSearch) hasRunAllTrials() bool {
	hasDealtAll := len(s.rounds.kindsThat(planning.Planner.HasTrials)) == 0
	hasRunThose := hasDealtAll && s.Rounds >= max(s.rounds.lastWithTrials, 1)
	return s.hasEnded || hasRunThose
}
