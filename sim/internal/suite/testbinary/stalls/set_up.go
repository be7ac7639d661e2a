package stalls

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// WarmUpTimes describes the wait that a search puts between the set-up and the first test. A real run has no such wait, so it must
// not give the goroutines of the set-up time to catch up.
type WarmUpTimes interface {
	// Left returns how long it is until the next test may begin.
	Left() time.Duration
	// JustWaited returns the length of the wait that has ended at this moment, or 0.
	JustWaited() time.Duration
}

// setUpStarts holds the starts of the user's goroutines in a suite's set-up, until the next test takes them as its own. The
// set-up gets no other fault, but a goroutine that it starts and does not wait for races with that test.
type setUpStarts struct {
	warmUp WarmUpTimes
	// counts numbers the starts of each name.
	counts map[string]int
	starts []setUpStart
}

type setUpStart struct {
	// AppliedStall has the delay 0 unless the goroutine stalls. That delay counts from the end of the warm-up.
	wire.AppliedStall
	startedAt time.Duration
	creator   uint64
	// isAwaited reports that the creator has waited for something since.
	isAwaited bool
}

// startInSetUp returns for how long a goroutine that the set-up has just started stalls.
func (s *StallObserver) startInSetUp() time.Duration {
	p := s.places.current(wire.SyncStart, false)
	if p == nil || !p.IsOwn {
		return 0
	}
	start := setUpStart{startedAt: s.journal.Elapsed()}
	start.creator, _ = patched.Creator()
	start.SyncPlace = p.SyncPlace
	start.Name += wire.InSetUp
	s.setUp.counts[start.Name]++
	start.N = s.setUp.counts[start.Name]
	start.At = start.startedAt + s.setUp.warmUp.Left()
	planned := s.settings.SetUpStalls
	if i := slices.IndexFunc(planned, func(stall wire.PlannedStall) bool { return stall.SyncPoint == start.Point() }); i >= 0 {
		start.Delay = planned[i].Delay
	}
	s.setUp.starts = append(s.setUp.starts, start)
	if start.Delay == 0 {
		return 0
	}
	s.heldUntil = max(s.heldUntil, start.At+start.Delay)
	return start.At + start.Delay - start.startedAt
}

// resumeInSetUp takes a goroutine that has waited. The waits of Ginkgo and of package testing have no place, and do not count.
func (s *StallObserver) resumeInSetUp() {
	for i, start := range s.setUp.starts {
		if start.creator == patched.Goroutine() && s.places.current(wire.SyncResume, false) != nil {
			s.setUp.starts[i].isAwaited = true
		}
	}
}

// takeSetUpStarts reports the stalls of the set-up as those of a test that begins. It returns the starts since which the
// set-up has not waited for a goroutine, a reply or a timer. A stall of any other could fail the set-up itself.
func (s *StallObserver) takeSetUpStarts(test *testscope.StartedTest) (latest []wire.SurveyedPlace) {
	for _, start := range s.setUp.starts {
		if start.Delay > 0 {
			s.journal.Write(wire.JournalEntry{Test: test.Test, Stall: &start.AppliedStall})
		}
		endOfSetUp := s.journal.Elapsed() - s.setUp.warmUp.JustWaited()
		if !start.isAwaited && endOfSetUp-start.startedAt < patched.TimerResolution {
			spot := wire.StallSpot{N: start.N, At: start.At}
			latest = append(latest, wire.SurveyedPlace{SyncPlace: start.SyncPlace, Count: start.N, Visits: []wire.StallSpot{spot}})
		}
	}
	s.setUp.starts = nil
	return latest
}
