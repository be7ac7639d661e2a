package racefile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var requestPoint = regexp.MustCompile(`^(test|controller): (get|list|watch|create|update|patch|delete|deletecollection|deliver) .+ #[1-9]\d*$`)

// checkFault returns an error for a fault that no run of a suite can have.
func checkFault(f engine.Fault) error {
	if suite.IsStall(f) {
		return checkStall(f)
	}
	if suite.IsOfClock(f) {
		return checkClockFault(f)
	}
	if suite.IsLateStart(f) {
		return checkLateStart(f)
	}
	if write, isOfVersion := suite.WriteAfterDigit(f); isOfVersion && f == suite.DigitBefore(write) {
		return nil // its own field has checked it
	}
	if f.Point != "" && !requestPoint.MatchString(f.Point) {
		return pointError("controller: create Pod #1", f.Point)
	}
	return nil
}

func checkStall(f engine.Fault) error {
	point, isValid := wire.ParseSyncPoint(f.Point)
	verb, function, _ := strings.Cut(point.Name, " in ")
	switch {
	case !isValid || point.String() != f.Point || function == "":
		return pointError("goroutine: lock in Queue.Get #1", f.Point)
	case !slices.Contains(wire.SyncVerbs, wire.SyncVerb(verb)):
		return fmt.Errorf("point: expected one of the verbs %v, found %q in %q: vmreplay show --points lists the points", wire.SyncVerbs, verb, f.Point)
	case f.Effect != nil || f.Delay <= 0:
		return fmt.Errorf(`expected only a delay at %q, found %q: a goroutine can only be held, as with "delay: 10ms"`, f.Point, fault.Text(f))
	}
	return nil
}

func checkClockFault(f engine.Fault) error {
	point, isValid := wire.ParseClockPoint(f.Point)
	isReading := strings.HasPrefix(point.Reading.Name, string(wire.ReadsClock)+" in ")
	followsStart := point.Reading == wire.TestStart && point.Event.Period() > 0
	hasKnownMoment := isReading || followsStart
	switch {
	case !isValid || point.String() != f.Point || !hasKnownMoment:
		const example = "clock: second ends after reading in Ledger.record #1"
		return fmt.Errorf("point: expected one such as %q, with one of %q, found %q: a new search writes such points", example, wire.ClockEvents, f.Point)
	case f.Effect != nil || f.Delay <= 0:
		return fmt.Errorf(`expected only a delay at %q, found %q: give a boundary the time from the start of the test, as with "delay: 2ms"`, f.Point, fault.Text(f))
	}
	return nil
}

func pointError(example, found string) error {
	return fmt.Errorf("point: expected one such as %q, found %q: vmreplay show --points lists them", example, found)
}
