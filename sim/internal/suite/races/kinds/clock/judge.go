package clock

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// withBoundaries changes the point of every boundary of the schedule.
func withBoundaries(s races.Schedule, change func(*wire.ClockPoint)) races.Schedule {
	faults := s.PlacedFaults()
	for i, f := range faults {
		point, isOfClock := wire.ParseClockPoint(f.Point)
		if isOfClock && point.Event.Period() > 0 {
			change(&point)
			faults[i].Point = point.String()
		}
	}
	return s.WithOnly(faults)
}

// withBoundary makes every boundary of the schedule one of another period.
func withBoundary(s races.Schedule, event wire.ClockEvent) races.Schedule {
	return withBoundaries(s, func(p *wire.ClockPoint) { p.Event = event })
}

// lastClockFault returns the last fault of the clock in the smallest failing run, with the name of its test.
func lastClockFault(a *analysis.FailureAnalysis) (f wire.AppliedClockFault, test string) {
	for _, t := range a.Result.Tests {
		if len(t.Clock) > 0 {
			f = t.Clock[len(t.Clock)-1]
			test = t.Name
		}
	}
	return f, test
}

// shortenPeriod replaces the end of a day by that of a second or a minute, if the failure needs no more.
func shortenPeriod(a *analysis.FailureAnalysis) {
	f, _ := lastClockFault(a)
	for _, event := range []wire.ClockEvent{wire.SecondEnds, wire.MinuteEnds} {
		if event.Period() >= f.Event.Period() {
			return
		}
		suffices := a.AdoptIfFails(withBoundary(a.Schedule, event))
		if suffices {
			return
		}
	}
}

// judgeClock says whose race a failure is whose schedule has faults of the clock.
func judgeClock(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	if spansRealWork(a) {
		return analysis.ControlVerdict{Excuse: needsEqualReadingsAroundWork}
	}
	f, _ := lastClockFault(a)
	evidence := "the test passes if the two readings differ, as they nearly always do on Linux; the clocks of macOS and Windows are coarser"
	if f.Event.Period() > 0 {
		evidence = evidenceOfBoundary(a, f.Event)
	}
	if evidence == "" {
		return analysis.ControlVerdict{Excuse: fmt.Sprintf("it fails even if the %s ends before the test starts, so it minds only that the search sets the clock ahead", periodOf(f.Event))}
	}
	if readingOfTest(f) == nil {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{evidence}}
	}
	return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{evidence, "the test reads the real clock itself: use a fake clock, or allow for the difference"}}
}

// evidenceOfBoundary returns what the control runs show about a boundary, or "" if the failure does not need it.
//
// To aim a boundary, the clock jumps ahead before the test, which a real one does not. The control runs therefore have the
// same jump, but their boundary passes as the test starts. The first keeps the short wait after the reading.
func evidenceOfBoundary(a *analysis.FailureAnalysis, event wire.ClockEvent) string {
	sameTiming := a.TestIn(a.RunChanged(a.Schedule, skipBoundaries))
	if a.GetsFurther(sameTiming) {
		return fmt.Sprintf("the test passes with the same timing if the %s ends before it starts", periodOf(event))
	}
	withoutWait := a.TestIn(a.RunChanged(unaimed(a.Schedule), skipBoundaries))
	if a.GetsFurther(withoutWait) {
		return "the test needs no boundary to fail: a few milliseconds after that reading suffice"
	}
	return ""
}

func skipBoundaries(c *suite.Invocation) { c.Plan.SkipsBoundaries = true }

// unaimed returns a schedule in which no goroutine waits for a boundary.
func unaimed(s races.Schedule) races.Schedule {
	return withBoundaries(s, func(p *wire.ClockPoint) { p.Reading = wire.TestStart })
}

// MindsOnlyTheJump reports whether a failure stays if the clock jumps ahead for each boundary of its schedule, and nothing else
// happens. The schedule need not be shrunk.
func MindsOnlyTheJump(a *analysis.FailureAnalysis) bool {
	boundaries := slices.DeleteFunc(a.Schedule.PlacedFaults(), func(f races.PlacedFault) bool {
		point, isOfClock := wire.ParseClockPoint(f.Point)
		return !isOfClock || point.Event.Period() == 0
	})
	if len(boundaries) == 0 {
		return false
	}
	onlyJumps := a.RunChanged(unaimed(a.Schedule.WithOnly(boundaries)), skipBoundaries)
	return a.FailsAgain(a.TestIn(onlyJumps)) && a.TestIn(a.Reference()).State == wire.Passed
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
