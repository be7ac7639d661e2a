package races

import "slices"

// A roundKind says what the faults of a round are about. No round has faults of two kinds, apart from those of parallel tests.
type roundKind int

const (
	// ofRequests includes the rounds that only have another seed.
	ofRequests roundKind = iota
	ofStalls
	ofClock
)

func (all *rounds) anySubject(matches func(*subject) bool) bool {
	return slices.ContainsFunc(all.subjects, matches)
}

func (all *rounds) subjectsThat(matches func(*subject) bool) []*subject {
	return slices.DeleteFunc(slices.Clone(all.subjects), func(s *subject) bool { return !matches(s) })
}

func (s *subject) canStall() bool       { return s.stalls != nil }
func (s *subject) hasStallTrials() bool { return s.canStall() && len(s.stalls.untried) > 0 }
func (s *subject) hasClockTrials() bool { return len(s.clock) > 0 }
func (s *subject) hasRequests() bool    { return len(s.operations) > 0 }
func (s *subject) hasTrials() bool      { return len(s.untried) > 0 }

// requestRounds is how many rounds go to requests before any other kind. Their broad trials find most.
const requestRounds = 16

// kindOf returns the kind of the round with a number. Each kind has a reserved share of every cycle, and the last round of
// a cycle is one of chance.
func (all *rounds) kindOf(number int) roundKind {
	hasRequests := all.anySubject((*subject).hasRequests)
	if hasRequests && number <= requestRounds {
		return ofRequests
	}
	cycle := all.wholeInterval()
	position := number % cycle
	var isForStalls, isForClock bool
	switch {
	case position == 0:
	case !hasRequests:
		isForStalls = true
		isForClock = position%4 == 3 || !all.anySubject((*subject).canStall)
	case all.anySubject((*subject).hasTrials):
		isForStalls = position == 1 || position == 1+cycle/2
		isForClock = position == 3
	default:
		isForStalls = position%2 == 1
		isForClock = position%4 == 2
	}
	switch {
	case isForClock && all.anySubject((*subject).hasClockTrials):
		return ofClock
	case isForStalls && all.anySubject((*subject).canStall):
		return ofStalls
	}
	return ofRequests
}

// roundsLeft returns SuiteReport.RoundsLeft. Rounds are dealt ahead of their runs, so some trials may be dealt and untried.
func (s *search) roundsLeft() int {
	left := s.rounds.left()
	hasUntried := s.Tried < s.Trials || s.StallsTried < s.StallTrials || s.ClocksTried < s.ClockTrials
	if hasUntried && s.options.Shards == 0 {
		left += s.rounds.dealt - s.Rounds
	}
	return left
}

// left estimates how many rounds the trials need that have not been dealt. The test with the most trials of a kind decides how many rounds that kind needs.
func (all *rounds) left() int {
	var requests, stalls, clock, days int
	for _, s := range all.subjects {
		requests = max(requests, len(s.untried))
		clock = max(clock, len(s.clock))
		days += countDays(s.clock)
		if s.hasStallTrials() {
			stalls = max(stalls, s.stalls.roundsLeft())
		}
	}
	clock = max(clock, days)
	stalls = stalls * noiseInterval / (noiseInterval - 1)
	withTrials := (requests + stalls + clock) * chanceInterval / (chanceInterval - 1)
	if !all.anySubject((*subject).hasRequests) {
		return withTrials
	}
	return max(withTrials, requests+2*stalls, requests+4*clock) // random faults of requests keep their share
}
