package shrink

import (
	"math"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// Minimize finds the fewest tests and faults with which the suspect fails. It returns false if the failure does not repeat.
func Minimize(a *analysis.FailureAnalysis) bool {
	return a.ReduceQuickly(func() bool { return removeTestsAndFaults(a) })
}

func removeTestsAndFaults(a *analysis.FailureAnalysis) bool {
	fewestTests, repeats := newTestShrinker(a).shrink()
	if !repeats {
		return false
	}
	a.Adopt(fewestTests)
	resetSeeds(a)
	// A failure that needs very many faults is not worth more runs than these.
	const maxRuns = 32
	limit := a.RunCount() + maxRuns
	faults.Fewest(a.Schedule.PlacedFaults(), func(some []races.PlacedFault) bool {
		if a.RunCount() >= limit {
			return false
		}
		return a.AdoptIfFails(a.Schedule.WithOnly(some))
	})
	resetSeeds(a)
	dropIdleTests(a)
	kinds.Of(a.Schedule).Simplify(a)
	return true
}

// resetSeeds returns to the usual order of goroutines and to the user's seed, if the failure needs no others.
func resetSeeds(a *analysis.FailureAnalysis) {
	needsNeither := a.AdoptIfFails(races.Schedule{Seed: a.Suite().Seed, Entries: a.Schedule.Entries})
	if !needsNeither {
		a.AdoptIfFails(races.Schedule{Seed: a.Schedule.Seed, Entries: a.Schedule.Entries})
	}
}

// ShortenDelays finds the lowest bound on the delays with which the failure stays, to within a third. A bound for each delay
// would take three times the runs.
func ShortenDelays(a *analysis.FailureAnalysis) {
	a.ReduceQuickly(func() bool {
		start := a.Schedule
		bisect(start.LongestDelay(), func(most time.Duration) bool {
			return a.AdoptIfFails(start.WithDelays(func(d time.Duration) time.Duration { return min(d, most) }))
		})
		return true
	})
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
