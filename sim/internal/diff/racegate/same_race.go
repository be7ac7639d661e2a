package racegate

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A racePair compares a race of the working tree's suite with the failures of an earlier suite. It compares the text of lines,
// because the change moves their numbers.
type racePair struct {
	race       *races.Race
	head, base *suite.BuiltSuite
	// testInBase is the name that the race's test has in the base.
	testInBase string
	// activities holds the results of runquery.ActivityAt for the race's tests in the working tree, if the race stalls any.
	activities []string
}

// countsIn reports whether a test of the base may show that the race is old. A race without an injected error must fail its own
// test, because the change has otherwise made that test flaky. The search of one subtest runs its siblings too.
func (p racePair) countsIn(test string) bool {
	return test == p.testInBase || p.race.Schedule.HasErrors()
}

// failsAlike reports whether a failure of the base may be at the race's assertion.
func (p racePair) failsAlike(f *wire.FailedAssertion) bool {
	return textOf(p.base, f.Place) == textOf(p.head, p.race.Failure.Place)
}

// failsAtSameAssertion is like failsAlike, but leaves no doubt. Many assertions end with a line such as "}).Should(Succeed())".
func (p racePair) failsAtSameAssertion(f *wire.FailedAssertion) bool {
	own := p.race.Failure.Place
	if !p.failsAlike(f) || f.Place.File != own.File {
		return false
	}
	isOnlySuchLine := isUnique(p.base, f.Place) && isUnique(p.head, own)
	return isOnlySuchLine || newLineMap(p.base, p.head).isSame(f.Place, own)
}

// isSame reports whether a race of the base is the pair's race. hasSameSchedule reports that the race's own schedule shows it.
//
// The IDs differ if the change has edited the blamed line. The base's line is then gone, and both lines are in one function.
func (p racePair) isSame(old *races.Race, hasSameSchedule bool) bool {
	if p.stallsOtherCode(old) {
		return false
	}
	if hasOwnID(*p.race, old.ID) || hasOwnID(*old, p.race.ID) {
		return true
	}
	stallsSameCode := len(old.Stalled) > 0 && len(p.race.Stalled) > 0
	if stallsSameCode && p.failsAtSameAssertion(&old.Failure) { // whichever point of that code is held, and whatever its name
		return true
	}
	hasSameSymptom := hasSameSchedule || p.failsAlike(&old.Failure)
	if !hasSameSymptom || !haveSameTrigger(old.Schedule, p.race.Schedule) {
		return false
	}
	blamed := textOf(p.base, old.Cause)
	if blamed == textOf(p.head, p.race.Cause) {
		isUnambiguous := isUnique(p.base, old.Cause) && isUnique(p.head, p.race.Cause)
		return isUnambiguous || textAbove(p.base, old.Cause) == textAbove(p.head, p.race.Cause)
	}
	isEdited := !slices.Contains(linesOf(p.head, p.race.Cause.File), blamed)
	return isEdited && old.Cause.File == p.race.Cause.File && suite.TopFunction(old.Cause) == suite.TopFunction(p.race.Cause)
}

// stallsOtherCode reports whether a race of the base holds other activities than the pair's race. One that the working tree lacks does
// not count, because the change may have renamed or replaced that activity.
func (p racePair) stallsOtherCode(old *races.Race) bool {
	remains := func(activity string) bool { return slices.Contains(p.activities, activity) }
	return races.StallOtherCode(old.Stalled, p.race.Stalled) && runquery.HoldsForAll(old.Stalled, remains)
}

// hasOwnID ignores the superseded IDs, which other mistakes may have shared with a race.
func hasOwnID(r races.Race, id string) bool {
	r.OtherIDs.Superseded = nil
	return r.HasID(id, r.Test.Name)
}

// haveSameTrigger reports whether two schedules have one kind of fault, and fail the same operations. One line may have an old race
// with a lost event, and a new one with a dropped error.
func haveSameTrigger(a, b races.Schedule) bool {
	return kinds.Of(a).Name() == kinds.Of(b).Name() && slices.Equal(failedOperations(a), failedOperations(b))
}

func failedOperations(s races.Schedule) []string {
	return operationsOf(slices.DeleteFunc(s.Faults(), func(f engine.Fault) bool { return !suite.IsError(f) }))
}

// operationsOf returns the sorted results of operationOf.
func operationsOf(faults []engine.Fault) (operations []string) {
	for _, f := range faults {
		operations = append(operations, operationOf(f))
	}
	slices.Sort(operations)
	return slices.Compact(operations)
}

// operationOf returns the point of a fault without its occurrence, which a change moves.
func operationOf(f engine.Fault) string {
	operation, _, _ := strings.Cut(f.Point, " #")
	return operation
}
