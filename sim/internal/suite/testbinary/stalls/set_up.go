package stalls

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// setUpStarts holds the starts of the user's goroutines in a suite's set-up, until the next test takes them as its own. The
// set-up gets no other fault, but a goroutine that it starts and does not wait for races with that test.
type setUpStarts struct {
	// counts numbers the starts of each name.
	counts map[string]int
	// starts have the delay 0 unless their goroutines stall.
	starts []wire.AppliedStall
}

// startInSetUp returns for how long a goroutine that the set-up has just started stalls.
func (s *StallObserver) startInSetUp() time.Duration {
	p := s.places.current(wire.SyncStart, false)
	if p == nil || !p.IsOwn {
		return 0
	}
	place := p.SyncPlace
	place.Name += wire.InSetUp
	s.setUp.counts[place.Name]++
	start := wire.AppliedStall{SyncVisit: wire.SyncVisit{SyncPlace: place, N: s.setUp.counts[place.Name], At: s.journal.Elapsed()}}
	planned := s.settings.SetUpStalls
	if i := slices.IndexFunc(planned, func(stall wire.PlannedStall) bool { return stall.SyncPoint == start.Point() }); i >= 0 {
		start.Delay = planned[i].Delay
		s.heldUntil = max(s.heldUntil, start.At+start.Delay)
	}
	s.setUp.starts = append(s.setUp.starts, start)
	return start.Delay
}

// takeSetUpStarts reports the stalls of the set-up as those of a test that begins. It returns the starts since which the
// set-up has made no request and has waited for no timer. A stall of an earlier one could fail the set-up itself.
func (s *StallObserver) takeSetUpStarts(test *testscope.StartedTest) (latest []wire.SurveyedPlace) {
	for _, start := range s.setUp.starts {
		if start.Delay > 0 {
			s.journal.Write(wire.JournalEntry{Test: test.Test, Stall: &start})
		}
		if s.journal.Elapsed()-start.At < patched.TimerResolution {
			spot := wire.StallSpot{N: start.N, At: start.At}
			latest = append(latest, wire.SurveyedPlace{SyncPlace: start.SyncPlace, Count: start.N, Visits: []wire.StallSpot{spot}})
		}
	}
	s.setUp.starts = nil
	return latest
}
