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
func roundsLeft(s *search) int {
	left := s.rounds.left()
	hasUntried := s.Tried < s.Trials || s.StallsTried < s.StallTrials || s.ClocksTried < s.ClockTrials
	if hasUntried && s.options.Shards == 0 {
		left += s.rounds.dealt - s.Rounds
	}
	return left
}

// left estimates how many rounds the trials need that have not been dealt. The test with the most trials of a kind decides
// how many rounds that kind needs.
func (all *rounds) left() int {
	var requests, stalls, clock, days int
	clockOfParents := map[string]int{}
	for _, s := range all.subjects {
		requests = max(requests, len(s.untried))
		ownDays := countDays(s.clock)
		days += ownDays
		clockOfParents[s.name] = len(s.clock) - ownDays
		if len(s.parents) > 0 { // a subtest waits for its parent's trials
			clockOfParents[s.name] += clockOfParents[s.parents[len(s.parents)-1]]
		}
		clock = max(clock, clockOfParents[s.name])
		stalls = max(stalls, s.stallRoundsLeft())
	}
	clock += days
	withTrials := divideUp((requests+stalls+clock)*chanceInterval, chanceInterval-1)
	if all.anySubject((*subject).hasRequests) { // random faults of requests keep their share
		return max(withTrials, requests+2*stalls, requests+4*clock)
	}
	if all.anySubject((*subject).canStall) {
		return max(withTrials, 4*clock)
	}
	return withTrials
}

// stallRoundsLeft counts the rounds with random stalls too, and those that spare a parallel test.
func (s *subject) stallRoundsLeft() int {
	if !s.hasStallTrials() {
		return 0
	}
	rounds := divideUp(s.stalls.roundsLeft()*noiseInterval, noiseInterval-1)
	if s.parallelTest != "" {
		return 2 * rounds
	}
	return rounds
}

func divideUp(a, b int) int { return (a + b - 1) / b }
