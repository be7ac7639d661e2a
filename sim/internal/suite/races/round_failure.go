package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A RoundFailure is a failure as a round has shown it. A search analyses only a few failures of each assertion, and takes the others
// for repeats.
type RoundFailure struct {
	Test    wire.Test
	Failure *wire.FailedAssertion
	// Schedule has all tests of the round that began before the failure.
	Schedule Schedule
	// Needs names the Go tests around the test, and the specs of its Ordered container.
	Needs []string
	// Faulted holds the test's faults, with the stalls and the operations that say at which lines those have acted.
	Faulted *suite.TestRun
}

// Alone returns the schedule without the tests that the failing one does not need in order to run.
func (f RoundFailure) Alone() Schedule {
	return f.Schedule.WithoutTests(func(name string) bool { return name != f.Test.Name && !slices.Contains(f.Needs, name) })
}

// A BaseFilter takes the failures of one round, in their order, and reports for each whether the base of a change has it too.
type BaseFilter func([]RoundFailure) (isOld []bool)

// StallOtherCode reports whether two values of Race.Stalled both name activities, and have none in common.
func StallOtherCode(a, b []string) bool {
	isShared := func(activity string) bool { return slices.Contains(b, activity) }
	return len(a) > 0 && len(b) > 0 && !slices.ContainsFunc(a, isShared)
}
