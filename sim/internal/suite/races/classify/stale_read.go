package classify

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// A StaleRead is a read of the test from a cache that lacks a late event, as when the test calls a method of a reconciler.
type StaleRead struct{ Read, Event *suite.Operation }

// judgeStaleRead needs such a read, a test that passes if it waits before that read, and no evidence against the controller.
func judgeStaleRead(a *analysis.FailureAnalysis, reviewed analysis.ControlVerdict) (_ Verdict, holds bool) {
	read, event := runquery.StaleRead(a.Failing, a.Operations())
	if reviewed.Class == races.ControllerBug || read == nil || !a.GetsFurther(a.TestIn(a.Run(pausedBefore(read, a.Schedule, a.Result)))) {
		return Verdict{}, false
	}
	v := testRace("the test passes if it waits before that read, so wait until the cached client sees the change, or use a client without a cache")
	v.StaleRead = &StaleRead{Read: read, Event: event}
	return v, true
}

func testRace(evidence string) Verdict {
	return Verdict{ControlVerdict: analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{evidence}}}
}

// pausedBefore makes the tests outwait all delays at their last write before a read, because a cache's read takes no fault.
// That write may be an earlier test's. r is the run of s.
func pausedBefore(read *suite.Operation, s races.Schedule, r *suite.SuiteResult) races.Schedule {
	isEarlierWrite := func(o *suite.Operation) bool { return runquery.IsTestWrite(o) && o.Raised < read.At }
	for i, e := range slices.Backward(s.Entries) {
		test := r.Test(e.Name)
		if test == nil {
			continue
		}
		if w := runquery.Last(test.Operations, isEarlierWrite); w != nil {
			return s.WithFaultIn(i, engine.Fault{Point: w.Point.String(), Effect: fault.LateReply(s.TotalDelay() + planning.UsualDelay)})
		}
	}
	return s
}
