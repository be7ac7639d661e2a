package stall

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxOutlasted is how many of the program's own timers get a stall that outlasts them.
const maxOutlasted = 2

// stallLimits are the lengths of a test's stalls.
type stallLimits struct {
	planning.FaultLimits
	// outlasting holds longer stalls, each of which lets one more timer of the program fire, such as that of a resync.
	outlasting []time.Duration
	// longest bounds a stall that has to outlast something, and total all stalls of a round together.
	longest, total time.Duration
}

// IsTimeLimit reports whether a timer of a passing run is a limit of the test. Such a timer never fires, unlike one with
// which the test polls or sleeps.
func IsTimeLimit(t wire.TimerUse) bool { return isOfTest(t) && !t.Repeats && t.FiredAt == 0 }

func isOfTest(t wire.TimerUse) bool { return t.ByTest || t.InTestFile }

// StallLimitsOf takes a surveyed test that has passed, and its run. The limits of the tests around it count too.
func StallLimitsOf(test *suite.TestRun, r *suite.SuiteResult) stallLimits {
	timers := test.Sync.Timers
	for _, name := range test.Parents {
		if parent := r.Test(name); parent != nil && parent.Sync != nil && !parent.HasSpecs {
			timers = slices.Concat(timers, sharedTimers(parent, r))
		}
	}
	waits := test.Waits
	for _, t := range timers {
		if IsTimeLimit(t) {
			waits.ShortestLimit = min(cmp.Or(waits.ShortestLimit, t.Length), t.Length)
		}
	}
	l := stallLimits{FaultLimits: planning.LimitsOf(waits)}
	_, _, l.total = planning.RoomForDelays(waits)
	l.longest = planning.MaxDelay
	if waits.ShortestLimit > 0 {
		l.longest = min(l.total, planning.MaxDelay)
	}
	for _, t := range timers {
		if delay := (t.Length * 11 / 10).Round(time.Millisecond); !isOfTest(t) && delay > l.Long && delay <= l.longest {
			l.outlasting = append(l.outlasting, delay)
		}
	}
	slices.Sort(l.outlasting)
	l.outlasting = slices.Compact(l.outlasting)
	l.outlasting = l.outlasting[:min(len(l.outlasting), maxOutlasted)]
	return l
}

// sharedTimers returns the timers of a parent, with each limit divided among the tests that a round stalls within it.
func sharedTimers(parent *suite.TestRun, r *suite.SuiteResult) []wire.TimerUse {
	if !slices.ContainsFunc(parent.Sync.Timers, IsTimeLimit) {
		return parent.Sync.Timers
	}
	sharers := 1
	for _, test := range r.Tests {
		if slices.Contains(test.Parents, parent.Name) {
			sharers++
		}
	}
	timers := slices.Clone(parent.Sync.Timers)
	for i, t := range timers {
		if IsTimeLimit(t) {
			timers[i].Length /= time.Duration(sharers)
		}
	}
	return timers
}

// expiredLimit returns the time limit at whose end a test has failed, or the zero value. passing is the same test
// without faults. The limit may be new to the search, as when the stall is in a parallel test.
func expiredLimit(failing, passing *suite.TestRun) (shortest wire.TimerUse) {
	if failing.Sync == nil || passing.Sync == nil {
		return shortest
	}
	for _, t := range failing.Sync.Timers {
		hasJustFired := t.FiredAt > 0 && failing.End-t.FiredAt <= planning.BriefStall
		usuallyFires := slices.ContainsFunc(passing.Sync.Timers, func(usual wire.TimerUse) bool { return usual.Place == t.Place && usual.FiredAt > 0 })
		if isOfTest(t) && !t.Repeats && t.Firings == 1 && hasJustFired && !usuallyFires && t.Length <= cmp.Or(shortest.Length, t.Length) {
			shortest = t
		}
	}
	return shortest
}
