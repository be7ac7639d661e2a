package racegate

import (
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A racePair compares a race of the working tree's suite with the failures of an earlier suite. It compares the text of lines,
// because the change moves their numbers.
type racePair struct {
	race       *races.Race
	head, base *suite.BuiltSuite
}

// failsAlike reports whether a failure of the base is at the race's assertion.
func (p racePair) failsAlike(f *wire.FailedAssertion) bool {
	return textOf(p.base, f.Place) == textOf(p.head, p.race.Failure.Place)
}

// isSame reports whether a race of the base is the pair's race. hasSameSchedule reports that the race's own schedule shows it.
//
// The IDs differ if the change has edited the blamed line. The base's line is then gone, and both lines are in one function.
func (p racePair) isSame(old *races.Race, hasSameSchedule bool) bool {
	if p.race.HasID(old.ID, p.race.Test.Name) || old.HasID(p.race.ID, old.Test.Name) {
		return true
	}
	hasSameSymptom := hasSameSchedule || p.failsAlike(&old.Failure)
	if !hasSameSymptom || !haveSameTrigger(old.Schedule, p.race.Schedule) {
		return false
	}
	blamed := textOf(p.base, old.Cause)
	if blamed == textOf(p.head, p.race.Cause) {
		return true
	}
	isEdited := !slices.Contains(linesOf(p.head, p.race.Cause.File), blamed)
	return isEdited && old.Cause.File == p.race.Cause.File && suite.TopFunction(old.Cause) == suite.TopFunction(p.race.Cause)
}

// haveSameTrigger reports whether two schedules have one kind of fault, and fail the same operations. One line may have an old race
// with a lost event, and a new one with a dropped error.
func haveSameTrigger(a, b races.Schedule) bool {
	return kinds.Of(a).Name() == kinds.Of(b).Name() && slices.Equal(failedOperations(a), failedOperations(b))
}

// failedOperations returns the points of a schedule's errors without their occurrences, which a change moves.
func failedOperations(s races.Schedule) (points []string) {
	for _, f := range s.Faults() {
		if suite.IsError(f) {
			operation, _, _ := strings.Cut(f.Point, " #")
			points = append(points, operation)
		}
	}
	slices.Sort(points)
	return slices.Compact(points)
}

// textOf returns a line, or its place if the suite has no such line.
func textOf(s *suite.BuiltSuite, at wire.StackLine) string {
	lines := linesOf(s, at.File)
	if at.Line < 1 || at.Line > len(lines) {
		return at.String()
	}
	return lines[at.Line-1]
}

// linesOf returns the lines of a file with single spaces between their words.
func linesOf(s *suite.BuiltSuite, file string) (lines []string) {
	text, _ := os.ReadFile(s.Module.Absolute(file)) // a missing file has no lines
	for line := range strings.Lines(string(text)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}
