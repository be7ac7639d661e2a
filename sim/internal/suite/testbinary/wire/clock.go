package wire

import (
	"strconv"
	"strings"
	"time"
)

// ClockProcess begins the point of every fault of the clock.
const ClockProcess = "clock"

// ReadsClock is the verb of a place that reads the clock. No goroutine stalls there.
const ReadsClock SyncVerb = "reading"

// TestStart stands for a reading in the point of a boundary that follows no particular one.
var TestStart = SyncPoint{Name: "the start", N: 1}

// A ClockEvent says what a fault of the clock does. The values are stored in files.
type ClockEvent string

// The values of ClockEvent. The first three are boundaries: the test starts ClockFault.Length before the end of a
// second, minute or day in UTC, and that end follows the reading.
const (
	SecondEnds ClockEvent = "second ends after"
	MinuteEnds ClockEvent = "minute ends after"
	DayEnds    ClockEvent = "day ends after"
	// StandsStill makes the reading equal to the one before it, if that is at most ClockFault.Length earlier.
	StandsStill ClockEvent = "stands still before"
)

// ClockEvents lists all values of ClockEvent, the boundaries from the most frequent to the rarest.
var ClockEvents = []ClockEvent{SecondEnds, MinuteEnds, DayEnds, StandsStill}

// Period returns the time between two boundaries, or 0 for an event that is no boundary.
func (e ClockEvent) Period() time.Duration {
	switch e {
	case SecondEnds:
		return time.Second
	case MinuteEnds:
		return time.Minute
	case DayEnds:
		return 24 * time.Hour
	default:
		return 0
	}
}

// A ClockPoint names an event at one reading of a test: "clock: second ends after reading in Ledger.record #2".
type ClockPoint struct {
	Event   ClockEvent
	Reading SyncPoint
}

func (p ClockPoint) String() string {
	return ClockProcess + ": " + string(p.Event) + " " + p.Reading.Name + " #" + strconv.Itoa(p.Reading.N)
}

// ParseClockPoint is the inverse of ClockPoint.String.
func ParseClockPoint(text string) (_ ClockPoint, ok bool) {
	for _, event := range ClockEvents {
		rest, hasEvent := strings.CutPrefix(text, ClockProcess+": "+string(event)+" ")
		if hasEvent {
			reading, isValid := ParseSyncPoint(StallProcess + ": " + rest)
			return ClockPoint{event, reading}, isValid
		}
	}
	return ClockPoint{}, false
}

// A ClockFault is one fault of the clock. A test has at most one boundary.
type ClockFault struct {
	ClockPoint
	Length time.Duration
}

// An AppliedClockFault is a fault that has had an effect.
type AppliedClockFault struct {
	ClockFault
	// Before and After are the readings of the user's code on both sides of the event. Either is nil if there was none.
	Before, After *SyncVisit `json:",omitempty"`
	// Work is the real time that the suite's code has taken between the two readings of StandsStill. It differs between equal
	// runs, so no run depends on it, and no report has it.
	Work time.Duration `json:",omitempty"`
}

// A SurveyedReading is one reading of the clock by the user's code.
type SurveyedReading struct {
	SyncVisit
	// SinceStart is what the clock has advanced since the start of the test.
	SinceStart time.Duration
	// MayRepeat reports that the goroutine has done next to nothing since its last reading.
	MayRepeat bool `json:",omitempty"`
}
