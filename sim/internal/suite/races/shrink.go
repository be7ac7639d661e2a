package races

import (
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// shrink finds the fewest tests and faults with which the suspect fails. It returns false if the failure does not repeat.
func (a *analysis) shrink() bool { return a.reduceQuickly(a.removeTestsAndFaults) }

func (a *analysis) removeTestsAndFaults() bool {
	fewestTests, repeats := newTestShrinker(a).shrink()
	if !repeats {
		return false
	}
	a.adopt(fewestTests)
	a.resetSeeds()
	// A failure that needs very many faults is not worth more runs than these.
	const maxRuns = 32
	limit := len(a.known) + maxRuns
	faults.Fewest(a.schedule.placedFaults(), func(some []placedFault) bool {
		if len(a.known) >= limit {
			return false
		}
		return a.adoptIfFails(a.schedule.withOnly(some))
	})
	a.resetSeeds()
	dropIdleTests(a)
	shortenPeriod(a)
	return true
}

// resetSeeds returns to the usual order of goroutines and to the user's seed, if the failure needs no others.
func (a *analysis) resetSeeds() {
	needsNeither := a.adoptIfFails(Schedule{Seed: a.search.Suite.Seed, Entries: a.schedule.Entries})
	if !needsNeither {
		a.adoptIfFails(Schedule{Seed: a.schedule.Seed, Entries: a.schedule.Entries})
	}
}

// maxShortened is the largest number of delays that are shortened one by one.
const maxShortened = 2

// shortenDelays finds the shortest delays that suffice, to within a third.
func (a *analysis) shortenDelays() {
	a.reduceQuickly(func() bool {
		a.bisectDelays()
		return true
	})
}

func (a *analysis) bisectDelays() {
	start := a.schedule
	bisect(start.longestDelay(), func(most time.Duration) bool {
		return a.adoptIfFails(start.withDelays(func(d time.Duration) time.Duration { return min(d, most) }))
	})
	if len(start.Faults()) == maxShortened && !start.HasClockFaults() {
		last := len(start.Entries) - 1
		for i, f := range a.schedule.Last().Faults {
			bisect(f.Lasts(), func(d time.Duration) bool {
				shorter := slices.Clone(a.schedule.Last().Faults)
				shorter[i] = lasting(f, d)
				return a.adoptIfFails(a.schedule.withFaults(last, shorter))
			})
		}
	}
}

// bisect tries whole milliseconds below a delay that suffices, on a logarithmic scale.
func bisect(enough time.Duration, suffices func(time.Duration) bool) {
	for short := time.Millisecond / 2; enough > max(short*3/2, short+time.Millisecond); {
		middle := time.Duration(math.Sqrt(float64(short) * float64(enough))).Round(time.Millisecond)
		isEnough := suffices(middle)
		if isEnough {
			enough = middle
		} else {
			short = middle
		}
	}
}
