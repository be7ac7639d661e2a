package suite

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// DataRaceFailure turns a report of package datarace into the failure of a test. The failure has only the lines of the
// module, with relative files, and nothing that differs between runs, such as an address.
func (m Module) DataRaceFailure(report *wire.DataRace) *wire.FailedAssertion {
	race := *report
	for i := range race.Accesses {
		access := &race.Accesses[i]
		access.Stack = m.within(access.Stack)
		access.Creation = m.within(access.Creation)
	}
	later := race.Accesses[0]
	earlier := race.Accesses[1]
	f := &wire.FailedAssertion{DataRace: &race, Message: fmt.Sprintf("data race between %s and %s", accessText(later), accessText(earlier))}
	for _, stack := range [][]wire.StackLine{later.Stack, earlier.Stack, later.Creation, earlier.Creation} {
		if len(stack) > 0 {
			f.Place = wire.StackLine{File: stack[0].File, Line: stack[0].Line}
			f.Stack = stack
			break
		}
	}
	return f
}

// within is like OwnLines, for a stack that also has the lines of the standard library.
func (m Module) within(stack []wire.StackLine) []wire.StackLine {
	isOutside := func(line wire.StackLine) bool { return m.Relative(line.File) == line.File }
	return m.OwnLines(slices.DeleteFunc(slices.Clone(stack), isOutside))
}

func accessText(a wire.MemoryAccess) string {
	if a.Line().File == "" {
		return "an access whose stack the race detector has lost"
	}
	return fmt.Sprintf("a %s at %s", a.Kind, a.Line())
}

// A DetectedRace is a report of the race detector in the run of a FaultPlan. A report does not change such a run.
type DetectedRace struct {
	// Test is the test, spec or node of Ginkgo's set-up for which the goroutine of the later access has worked. It is nil if
	// none was running, as in TestMain.
	Test    *TestRun
	At      time.Duration
	Failure *wire.FailedAssertion
}

// HasDataRace reports whether the race detector has made a report while the test of a plain run was running.
func (f FailedTest) HasDataRace() bool { return Subjects(f.Remarks, wire.DetectorReport) != nil }

// FailsForDataRaces reports whether the race detector explains all that has failed in a plain run.
func (r *SuiteResult) FailsForDataRaces() bool {
	hasOtherFailure := slices.ContainsFunc(r.Failures, func(f FailedTest) bool { return !f.HasDataRace() })
	return r.Ending == Finished && !hasOtherFailure && Subjects(r.Remarks, wire.DetectorReport) != nil
}
