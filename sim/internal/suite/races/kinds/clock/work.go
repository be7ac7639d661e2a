package clock

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Computing takes no virtual time, so a fault can make two readings equal although the code between them hashes a megabyte. No
// real clock does that. The test binary therefore measures the real time between the readings.

const (
	// leastRealWork is the real time between two readings from which they cannot be equal. It is far above coarseResolution,
	// because code that runs for the first time is slow, and because the verdict should be the same on every machine.
	leastRealWork = 30 * time.Microsecond
	// workSamples is how many runs must show such work. A busy machine only lengthens the time, so one shorter sample decides.
	workSamples = 5
)

// needsEqualReadingsAroundWork is the excuse for a failure for which spansRealWork holds.
const needsEqualReadingsAroundWork = "it needs two equal readings of the clock, but the code between them works for too long"

// spansRealWork reports whether the smallest schedule makes two readings equal between which the code works in every run.
func spansRealWork(a *analysis.FailureAnalysis) bool {
	suspected := faultsAroundWork(a.Result)
	for sample := 1; sample < workSamples && len(suspected) > 0; sample++ {
		again := faultsAroundWork(a.RunChanged(a.Schedule, func(*suite.Invocation) {}))
		suspected = slices.DeleteFunc(suspected, func(f faultOfTest) bool { return !slices.Contains(again, f) })
	}
	return len(suspected) > 0
}

// A faultOfTest identifies a fault in all runs of a schedule.
type faultOfTest struct {
	test  string
	point wire.ClockPoint
}

func faultsAroundWork(r *suite.SuiteResult) (all []faultOfTest) {
	for _, test := range r.Tests {
		for _, f := range test.Clock {
			if f.Work >= leastRealWork {
				all = append(all, faultOfTest{test.Name, f.ClockPoint})
			}
		}
	}
	return all
}
