package races

import (
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// needsBadLuck is like keeps, but rejects a choice of tests with which the suspect fails anyway, as a spec does that
// builds on one which is left out.
func (a *analysis) needsBadLuck(s Schedule) bool {
	return a.fails(s) && !a.fails(a.plain(s.withoutFaults())) && a.keeps(s)
}

func (a *analysis) fails(s Schedule) bool { return a.failsAgain(a.testIn(a.run(s))) }

// shrink finds the fewest tests and faults with which the suspect fails. It returns false if the failure does not repeat.
func (a *analysis) shrink() bool {
	if !a.narrow() {
		return false
	}
	a.dropChance()
	// A failure that needs very many faults is not worth more runs than these.
	const maxRuns = 32
	limit := len(a.known) + maxRuns
	faults.Fewest(a.schedule.placedFaults(), func(some []placedFault) bool {
		return len(a.known) < limit && a.keeps(a.schedule.withOnly(some))
	})
	a.dropChance()
	return true
}

// dropChance returns to the usual order of goroutines and to the user's seed, if the failure needs no others.
func (a *analysis) dropChance() {
	if usual := (Schedule{Seed: a.search.Suite.Seed, Entries: a.schedule.Entries}); !a.keeps(usual) {
		a.keeps(Schedule{Seed: a.schedule.Seed, Entries: a.schedule.Entries})
	}
}

// otherSeeds is how many further seeds a test gets to fail alone. Random choices depend on all that has run before.
const otherSeeds = 3

// narrow removes the tests that the failure does not need.
func (a *analysis) narrow() bool {
	whole := a.suspect.schedule
	var parents, others []FaultedTest
	for _, e := range whole.Entries[:len(whole.Entries)-1] {
		if slices.Contains(a.suspect.test.Parents, e.Name) {
			parents = append(parents, e)
		} else {
			others = append(others, e)
		}
	}
	after := func(earlier []FaultedTest) Schedule {
		return whole.withEntries(parents, earlier, []FaultedTest{whole.Last()})
	}
	alone := after(nil)
	if a.needsBadLuck(alone) || (len(others) == 0 || a.suspect.isUnprovoked) && a.keeps(alone) {
		return true
	}
	if len(others) == 0 {
		return false
	}
	passesAlone := a.testIn(a.run(a.plain(alone.withoutFaults()))).Failure == nil
	if passesAlone && (a.inheritsLateEvents(alone, others[len(others)-1]) || a.failsWithOtherSeed(alone)) {
		return true
	}
	siblings := a.siblingsIn(others)
	// The order of the tests may be all the bad luck, but only if it was in the round too. Otherwise, and in a part of an
	// Ordered container, the suspect merely lacks a spec that it builds on.
	suffices := func(s Schedule) bool {
		return a.needsBadLuck(s) || passesAlone && a.fails(s) && len(a.siblingsIn(s.Entries)) == len(siblings) &&
			(len(whole.Faults()) == 0 || a.fails(whole.withoutFaults())) && a.keeps(s)
	}
	for _, earlier := range [][]FaultedTest{others[max(len(others)-1, 0):], siblings, others} {
		if a.suspect.followsFailure && len(earlier) > max(len(siblings), 1) {
			break // a long run would most likely show only that the earlier failure has left something behind
		}
		works := func(some []FaultedTest) bool { return !a.failsEarlier(after(some)) && suffices(after(some)) }
		if works(earlier) {
			if len(a.siblingsIn(earlier)) < len(earlier) { // the steps of an Ordered container are seldom needless
				faults.Fewest(earlier, works)
			}
			return true
		}
	}
	// Another order of the specs may have put the suspect before one that it builds on.
	return len(siblings) == 0 && !a.suspect.followsFailure && a.fails(whole.withoutFaults()) && a.keeps(alone.withoutFaults())
}

// siblingsIn returns the entries of the other specs in the suspect's Ordered container.
func (a *analysis) siblingsIn(all []FaultedTest) []FaultedTest {
	return slices.DeleteFunc(slices.Clone(all), func(e FaultedTest) bool {
		return e.Name == a.suspect.test.Name || !slices.Contains(a.suspect.group, e.Name)
	})
}

func (a *analysis) failsWithOtherSeed(s Schedule) bool {
	for i := uint64(1); i <= otherSeeds; i++ {
		if a.keeps(s.reseeded(i)) {
			return true
		}
	}
	return false
}

// inheritsLateEvents runs the suspect alone with the late watches of the test before it. Events wait behind a late one, even
// if another test has begun.
func (a *analysis) inheritsLateEvents(alone Schedule, previous FaultedTest) bool {
	i := slices.IndexFunc(previous.Faults, func(f engine.Fault) bool { return f.Verb() == engine.VerbDeliver })
	if i < 0 {
		return false
	}
	f := previous.Faults[i]
	t := a.testIn(a.runChanged(alone, func(c *suite.Invocation) {
		c.Plan.Rules = map[string]suite.Rule{alone.Last().Name: late(during(resembles(f), f.Delay), f.Delay)}
	}))
	return a.failsAgain(t) && a.keeps(alone.withFaults(len(alone.Entries)-1, t.Faults))
}

// failsEarlier reports whether another searched test fails before the suspect does.
func (a *analysis) failsEarlier(s Schedule) bool {
	return slices.ContainsFunc(a.run(s).Tests, func(t *suite.TestRun) bool {
		return t.Failure != nil && t.Name != a.suspect.test.Name && a.search.isSubject(t.Name)
	})
}

// maxShortened is the largest number of delays that are shortened one by one.
const maxShortened = 2

// shortenDelays finds the shortest delays that suffice, to within a third.
func (a *analysis) shortenDelays() {
	start := a.schedule
	bisect(start.longestDelay(), func(most time.Duration) bool {
		return a.keeps(start.withDelays(func(d time.Duration) time.Duration { return min(d, most) }))
	})
	if last := len(start.Entries) - 1; len(start.Faults()) == maxShortened {
		for i, f := range a.schedule.Last().Faults {
			bisect(f.Lasts(), func(d time.Duration) bool {
				shorter := slices.Clone(a.schedule.Last().Faults)
				shorter[i] = lasting(f, d)
				return a.keeps(a.schedule.withFaults(last, shorter))
			})
		}
	}
}

// bisect tries whole milliseconds below a delay that suffices, on a logarithmic scale.
func bisect(enough time.Duration, suffices func(time.Duration) bool) {
	for short := time.Millisecond / 2; enough > max(short*3/2, short+time.Millisecond); {
		middle := time.Duration(math.Sqrt(float64(short) * float64(enough))).Round(time.Millisecond)
		if suffices(middle) {
			enough = middle
		} else {
			short = middle
		}
	}
}
