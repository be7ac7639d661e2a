package stall

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A stallTrial is one stall that a round gives to one test, usually together with others.
type stallTrial struct {
	// TrialKey is 0 for a spare trial, which the plan leaves out.
	planning.TrialKey
	wire.PlannedStall
	// partner, if set, holds the rival until the stall has ended, so that the stalled goroutine comes between two of its steps.
	partner wire.PlannedStall
	aim     stallAim
	// rank puts the trials that find most before the others.
	rank int
	// nearness is the planning.SearchedSuite.Nearness of both lines.
	nearness int
	// at is the time of the visit in the reference run, and goroutine its wire.StallSpot.Goroutine. rival is the goroutine
	// that is to overtake, or noRival.
	at               time.Duration
	goroutine, rival int
	// holdsTest reports that the stall makes the test late, and not the code that runs beside it.
	holdsTest bool
	// hasOwnRival reports that the rival's line is the user's, and isAmongLibraries that neither side of a conflict has such a line.
	hasOwnRival, isAmongLibraries bool
}

const noRival = -1

// plannedAims returns what the plan knows of a trial's aim. It goes by the user's lines: all locks of a library that race with
// one such line are one aim, and a race between two libraries has none.
func (t stallTrial) plannedAims(searched *planning.SearchedSuite) []planning.Aim {
	if t.isAmongLibraries {
		return nil
	}
	aim := t.aim
	if !t.hasOwnRival {
		aim.rival = wire.StackLine{}
		aim.visit = min(aim.visit, 1)
	}
	relation := fmt.Sprint("stall ", aim.verb, aim.visit, aim.length, aim.hasPartner)
	stalled := []wire.StackLine{aim.line}
	if aim.changedCaller != (wire.StackLine{}) {
		stalled = append(stalled, aim.changedCaller)
	}
	return []planning.Aim{searched.AimAt(relation, stalled, []wire.StackLine{aim.rival})}
}

// A stallAim is what a trial covers. A test has one trial for each aim, and other tests may have the same aims.
type stallAim struct {
	// line is the wire.SyncPlace.Line of the stall, and rival that of a wire.Conflict, if the trial has one.
	line, rival wire.StackLine
	// changedCaller is a line of the change that leads to a go statement. A helper may start goroutines for several callers, and
	// a trial for an old one would say nothing about the change.
	changedCaller wire.StackLine
	// verb is empty for a place in a library, so that all places within one call are one.
	verb wire.SyncVerb
	// visit is 0 for the first visit that suits the aim, and counts further ones. length is 0 for the usual length.
	visit      int
	length     time.Duration
	hasPartner bool
}

// A stallSurvey holds what the reference run shows of one test's goroutines.
type stallSurvey struct {
	stallLimits
	planning.TrialPool[stallTrial]
	// weight is the sum of wire.SyncPlace.Weight over the visits.
	weight float64
	// isChanged reports whether the change under test has edited a line.
	isChanged func(wire.StackLine) bool
}

// stallSurveyOf returns nil for a test that has only one goroutine, since no stall reorders anything there.
func stallSurveyOf(test *suite.TestRun, r *suite.SuiteResult, isChanged func(wire.StackLine) bool) *stallSurvey {
	if test.Sync == nil {
		return nil
	}
	places := slices.DeleteFunc(slices.Clone(test.Sync.Places), func(p wire.SurveyedPlace) bool { return p.IsLeftover && len(test.Operations) == 0 })
	hasSecond := slices.ContainsFunc(places, func(p wire.SurveyedPlace) bool { return !p.OnTest || p.Verb == wire.SyncStart })
	isOnlyGoroutine := !hasSecond && !test.Sync.IsParallel
	if len(places) == 0 || isOnlyGoroutine {
		return nil
	}
	s := &stallSurvey{stallLimits: StallLimitsOf(test, r), isChanged: isChanged}
	var candidates []stallTrial
	for i := range places {
		p := &places[i]
		candidates = append(candidates, slices.Concat(s.reversals(p), s.insertions(p), s.visits(p))...)
		for n := range p.Count {
			s.weight += p.Weight(n + 1)
		}
	}
	s.Spare = distinctTrials(candidates)
	return s
}

// distinctTrials keeps the most promising trial of each aim and of each stall.
func distinctTrials(candidates []stallTrial) []stallTrial {
	slices.SortStableFunc(candidates, func(a, b stallTrial) int { return a.rank - b.rank })
	hasAim := map[stallAim]bool{}
	hasStall := map[[2]wire.PlannedStall]bool{}
	return slices.DeleteFunc(candidates, func(t stallTrial) bool {
		stalls := [2]wire.PlannedStall{t.PlannedStall, t.partner}
		isCovered := hasAim[t.aim] || hasStall[stalls]
		hasAim[t.aim] = true
		if !isCovered {
			hasStall[stalls] = true
		}
		return isCovered
	})
}

// The ranks of stall trials. A later visit, or another length, adds rankStep.
const (
	rankOwnPair     = iota // the user's code synchronizes, and another of the user's lines conflicts with it
	rankOwnSide            // a conflict or a go statement at which the user's code synchronizes, or a conflict between two of its calls
	rankOwnCall            // a conflict or a go statement with one of the user's lines on a stack
	rankNoConflict         // any other of the user's lines; an atomic operation or the API server may lie behind it
	rankLibraryPair        // a conflict between two goroutines of libraries
	rankLibraryWake        // a library's goroutine starts or wakes up

	rankStep = 2
)

func (s *stallSurvey) trialAt(p *wire.SurveyedPlace, spot wire.StallSpot, rank int) stallTrial {
	t := stallTrial{
		PlannedStall: wire.PlannedStall{SyncPoint: wire.SyncPoint{Name: p.Name, N: spot.N}, Delay: s.Long},
		aim:          stallAim{line: p.Line},
		rank:         rank,
		at:           spot.At,
		goroutine:    spot.Goroutine,
		rival:        noRival,
		holdsTest:    p.OnTest && p.Verb != wire.SyncStart,
	}
	if p.IsOwn || p.Verb == wire.SyncStart {
		t.aim.verb = p.Verb
	}
	if i := slices.IndexFunc(p.Stack, s.isChanged); i > 0 && p.Verb == wire.SyncStart {
		t.aim.changedCaller = p.Stack[i]
	}
	return t
}

// reversals returns a trial for each conflict of a place that a stall within the test's limits can reverse.
func (s *stallSurvey) reversals(p *wire.SurveyedPlace) (all []stallTrial) {
	earlier := map[wire.StackLine]int{}
	for _, c := range p.Conflicts {
		t := s.trialAt(p, c.StallSpot, rankOfConflict(p, c)+rankStep*earlier[c.Rival])
		t.Delay = max(s.Long, (c.Gap + 2*planning.BriefStall).Truncate(time.Millisecond))
		t.rival = c.RivalGoroutine
		t.aim.rival = c.Rival
		t.aim.visit = earlier[c.Rival]
		t.hasOwnRival = c.RivalIsOwn
		t.isAmongLibraries = rankOfConflict(p, c) == rankLibraryPair
		if t.Delay > max(s.Long, s.longest) {
			continue
		}
		earlier[c.Rival]++
		all = append(all, t)
		if t.rank <= rankOwnCall && t.aim.visit == 0 {
			all = append(all, s.otherLengths(t, p)...)
		}
	}
	return all
}

// insertions returns the trials that move an operation of the user's between two steps of its rival. A single stall cannot,
// because the rival makes all its steps at one instant.
func (s *stallSurvey) insertions(p *wire.SurveyedPlace) (all []stallTrial) {
	for i, c := range p.Midways {
		if rankOfConflict(p, c) > rankOwnSide {
			continue
		}
		t := s.trialAt(p, c.StallSpot, rankOwnCall)
		t.Delay = planning.BriefStall
		t.partner = wire.PlannedStall{SyncPoint: c.RivalPoint, Delay: 2 * planning.BriefStall}
		t.rival = c.RivalGoroutine
		t.aim.rival = c.Rival
		t.hasOwnRival = c.RivalIsOwn
		t.aim.visit = i
		t.aim.hasPartner = true
		all = append(all, t)
	}
	return all
}

func rankOfConflict(p *wire.SurveyedPlace, c wire.Conflict) int {
	hasOwnLine := len(p.Stack) > 0
	switch {
	case p.IsOwn && c.RivalIsOwn:
		return rankOwnPair
	case p.IsOwn, hasOwnLine && c.RivalIsOwn:
		return rankOwnSide
	case hasOwnLine, c.RivalIsOwn:
		return rankOwnCall
	}
	return rankLibraryPair
}

// visits returns the trials of a place that do not depend on a conflict.
func (s *stallSurvey) visits(p *wire.SurveyedPlace) (all []stallTrial) {
	isStart := p.Verb == wire.SyncStart
	spots := p.Visits
	rank := rankNoConflict
	switch {
	case p.IsOwn && isStart:
		rank = rankOwnSide
	case p.IsOwn:
	case len(p.Stack) > 0 && isStart:
		rank = rankOwnCall
	case len(p.Stack) > 0:
		spots = []wire.StallSpot{spots[0], spots[len(spots)-1]}
	case isStart, p.Verb == wire.SyncResume:
		rank = rankLibraryWake
		spots = spots[:1]
	default:
		return nil
	}
	for i, spot := range spots {
		t := s.trialAt(p, spot, rank+rankStep*min(i, 1))
		t.aim.visit = i
		all = append(all, t)
	}
	if p.IsOwn || rank <= rankOwnCall {
		all = append(all, s.otherLengths(all[0], p)...)
	}
	return all
}

// otherLengths returns a trial with the lengths that outlast a timer of the program. Where the user's code synchronizes, it
// adds a brief stall, after which the rival has made only its next step.
func (s *stallSurvey) otherLengths(usual stallTrial, p *wire.SurveyedPlace) (all []stallTrial) {
	lengths := slices.Clone(s.outlasting)
	if p.IsOwn && s.Long > planning.BriefStall {
		lengths = append(lengths, planning.BriefStall)
	}
	for _, length := range lengths {
		t := usual
		t.Delay = length
		t.hasOwnRival = false
		t.aim = stallAim{line: usual.aim.line, verb: usual.aim.verb, length: length}
		t.rank += rankStep
		all = append(all, t)
	}
	return all
}

// A random plan has up to maxExpectedStalls on average, and never more than maxRandomStalls, so that it shrinks quickly.
const maxExpectedStalls, maxRandomStalls = 6, 12

// randomPlan stalls a few goroutines anywhere, also at places that the reference run has not come to.
func (s *stallSurvey) randomPlan(random *rand.Rand) wire.StallPlan {
	const maxRate = 0.5 // stalling every goroutine changes as little as stalling none
	expected := 1 + random.IntN(maxExpectedStalls)
	lengths := []time.Duration{s.Short, s.Long}
	return wire.StallPlan{Noise: wire.StallNoise{
		Seed:    random.Uint64(),
		Rate:    min(float64(expected)/s.weight, maxRate),
		Longest: lengths[random.IntN(len(lengths))],
		Total:   s.Allowance,
		Most:    maxRandomStalls,
	}}
}

// withoutChange is the stallSurvey.isChanged of a survey that plans no trials for a change.
func withoutChange(wire.StackLine) bool { return false }
