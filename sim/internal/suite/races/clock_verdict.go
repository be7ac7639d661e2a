package races

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// HasClockFaults reports whether the schedule changes what the clock shows.
func (s Schedule) HasClockFaults() bool { return slices.ContainsFunc(s.Faults(), suite.IsOfClock) }

// withBoundaries changes the point of every boundary of the schedule.
func (s Schedule) withBoundaries(change func(*wire.ClockPoint)) Schedule {
	faults := s.placedFaults()
	for i, f := range faults {
		point, isOfClock := wire.ParseClockPoint(f.Point)
		if isOfClock && point.Event.Period() > 0 {
			change(&point)
			faults[i].Point = point.String()
		}
	}
	return s.withOnly(faults)
}

// withBoundary makes every boundary of the schedule one of another period.
func (s Schedule) withBoundary(event wire.ClockEvent) Schedule {
	return s.withBoundaries(func(p *wire.ClockPoint) { p.Event = event })
}

// lastClockFault returns the last fault of the clock in the smallest failing run, with the name of its test.
func lastClockFault(a *analysis) (f wire.AppliedClockFault, test string) {
	for _, t := range a.result.Tests {
		if len(t.Clock) > 0 {
			f = t.Clock[len(t.Clock)-1]
			test = t.Name
		}
	}
	return f, test
}

// shortenPeriod replaces the end of a day by that of a second or a minute, if the failure needs no more.
func shortenPeriod(a *analysis) {
	f, _ := lastClockFault(a)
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
func judgeClock(a *analysis) verdict {
	f, _ := lastClockFault(a)
	evidence := "the test passes if the two readings differ, as they nearly always do on Linux; the clocks of macOS and Windows are coarser"
	if f.Event.Period() > 0 {
		evidence = evidenceOfBoundary(a, f.Event)
	}
	if evidence == "" {
		return verdict{excuse: fmt.Sprintf("it fails even if the %s ends before the test starts, so it minds only that the search sets the clock ahead", periodOf(f.Event))}
	}
	if readingOfTest(f) == nil {
		return verdict{class: Undecided, evidence: []string{evidence}}
	}
	return verdict{class: TestRace, evidence: []string{evidence, "the test reads the real clock itself: use a fake clock, or allow for the difference"}}
}

// evidenceOfBoundary returns what the control runs show about a boundary, or "" if the failure does not need it.
//
// To aim a boundary, the clock jumps ahead before the test, which a real one does not. The control runs therefore have the
// same jump, but their boundary passes as the test starts. The first keeps the short wait after the reading.
func evidenceOfBoundary(a *analysis, event wire.ClockEvent) string {
	skipBoundaries := func(c *suite.Invocation) { c.Plan.SkipsBoundaries = true }
	sameTiming := a.testIn(a.runChanged(a.schedule, skipBoundaries))
	if a.getsFurther(sameTiming) {
		return fmt.Sprintf("the test passes with the same timing if the %s ends before it starts", periodOf(event))
	}
	unaimed := a.schedule.withBoundaries(func(p *wire.ClockPoint) { p.Reading = wire.TestStart })
	withoutWait := a.testIn(a.runChanged(unaimed, skipBoundaries))
	if a.getsFurther(withoutWait) {
		return "the test needs no boundary to fail: a few milliseconds after that reading suffice"
	}
	return ""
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
