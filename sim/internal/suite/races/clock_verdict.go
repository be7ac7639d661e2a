package races

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// HasClockFaults reports whether the schedule changes what the clock shows.
func (s Schedule) HasClockFaults() bool { return slices.ContainsFunc(s.Faults(), suite.IsOfClock) }

// withBoundary makes every boundary of the schedule one of another period.
func (s Schedule) withBoundary(event wire.ClockEvent) Schedule {
	faults := s.placedFaults()
	for i, f := range faults {
		point, isOfClock := wire.ParseClockPoint(f.Point)
		if isOfClock && point.Event.Period() > 0 {
			point.Event = event
			faults[i].Point = point.String()
		}
	}
	return s.withOnly(faults)
}

// lastClockFault returns the last fault of the clock in the smallest failing run, with the name of its test.
func (a *analysis) lastClockFault() (f wire.AppliedClockFault, test string) {
	for _, t := range a.result.Tests {
		if len(t.Clock) > 0 {
			f = t.Clock[len(t.Clock)-1]
			test = t.Name
		}
	}
	return f, test
}

// shortenPeriod replaces the end of a day by that of a second or a minute, if the failure needs no more.
func (a *analysis) shortenPeriod() {
	f, _ := a.lastClockFault()
	for _, event := range []wire.ClockEvent{wire.SecondEnds, wire.MinuteEnds} {
		if event.Period() >= f.Event.Period() {
			return
		}
		suffices := a.adoptIfFails(a.schedule.withBoundary(event))
		if suffices {
			return
		}
	}
}

// judgeClock says whose race a failure is whose schedule has faults of the clock.
//
// To aim a boundary, the clock jumps ahead before the test, which a real one does not. A control run therefore has the same
// jump and the same timing, but its boundary passes as the test starts.
func judgeClock(a *analysis) verdict {
	f, _ := a.lastClockFault()
	evidence := "the test passes if the two readings differ, as they nearly always do on Linux; the clocks of macOS and Windows are coarser"
	if f.Event.Period() > 0 {
		control := a.testIn(a.runChanged(a.schedule, func(c *suite.Invocation) { c.Plan.SkipsBoundaries = true }))
		if !a.getsFurther(control) {
			return verdict{excuse: fmt.Sprintf("it fails even if the %s ends before the test starts, so it may only mind that the search sets the clock ahead", periodOf(f.Event))}
		}
		evidence = fmt.Sprintf("the test passes with the same timing if the %s ends before it starts", periodOf(f.Event))
	}
	if readingOfTest(f) == nil {
		return verdict{class: Undecided, evidence: []string{evidence}}
	}
	return verdict{class: TestRace, evidence: []string{evidence, "the test reads the real clock itself: use a fake clock, or allow for the difference"}}
}

// readingOfTest returns the first of the two readings beside a fault that is in a test file, or nil.
func readingOfTest(f wire.AppliedClockFault) *wire.SyncVisit {
	for _, reading := range []*wire.SyncVisit{f.Before, f.After} {
		if reading != nil && reading.Line.InTestFile() {
			return reading
		}
	}
	return nil
}
