package clock

import (
	"cmp"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// periodOf names the period whose end is an event.
func periodOf(event wire.ClockEvent) string {
	switch event {
	case wire.DayEnds:
		return "day"
	case wire.MinuteEnds:
		return "minute"
	default:
		return "second"
	}
}

// DescribeFault returns a clause that says what the clock does.
func DescribeFault(f wire.AppliedClockFault) string {
	switch {
	case f.Event == wire.StandsStill:
		return fmt.Sprintf("the clock shows the same time at %s as just before at %s", f.After.Line, f.Before.Line)
	case f.Before == nil:
		return fmt.Sprintf("the test starts %v before the end of a %s", f.Length, periodOf(f.Event))
	}
	return fmt.Sprintf("a %s ends just after the clock is read at %s", periodOf(f.Event), f.Before.Line)
}

// explainClock completes the race of a schedule with faults of the clock. A boundary at many readings may break one
// assertion, so the assertion identifies the race.
func explainClock(a *analysis.FailureAnalysis, r *races.Race) {
	failure := a.Failing.Failure
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, races.BlamedCode{Lines: []wire.StackLine{failure.Place}, Detail: wire.ClockProcess})
	f, test := lastClockFault(a)
	r.Cause = failure.Place
	if reading := cmp.Or(readingOfTest(f), f.Before); reading != nil {
		r.Cause = reading.Line
	}
	for _, reading := range []*wire.SyncVisit{f.Before, f.After} {
		if reading != nil {
			r.Sides = append(r.Sides, runquery.SideOfVisit(test, reading))
		}
	}
	if len(r.Sides) < 2 {
		r.Sides = append(r.Sides, races.FailedAssertion(r))
	}
}

// DescribePoint describes an entry of a schedule without the help of a run. It returns "" for other faults than the clock's.
func (ClockKind) DescribePoint(f engine.Fault) string {
	point, isOfClock := wire.ParseClockPoint(f.Point)
	reading := fmt.Sprintf("%s #%d", point.Reading.Name, point.Reading.N)
	switch {
	case !isOfClock:
		return ""
	case point.Event == wire.StandsStill:
		return "the clock stands still before the " + reading
	case point.Reading == wire.TestStart:
		return DescribeFault(wire.AppliedClockFault{ClockFault: wire.ClockFault{ClockPoint: point, Length: f.Delay}})
	}
	return fmt.Sprintf("a %s ends just after the %s", periodOf(point.Event), reading)
}
