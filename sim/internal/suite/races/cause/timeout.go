package cause

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// WaitedFor returns the time from the start of a run's only delay to the failure of a test, or 0 if there is no delay.
func WaitedFor(r *suite.SuiteResult, failing *suite.TestRun) time.Duration {
	for _, test := range r.Tests {
		if late := runquery.First(test.Operations, runquery.HasFault); late != nil {
			return failing.End - late.Raised
		}
		if len(test.Stalls) > 0 {
			return failing.End - test.Stalls[0].At
		}
	}
	return 0
}

// TimeoutOf returns the finding of a failure whose only fault is a slow operation. No run can tell whether the limit or
// the operation is at fault, so the class is Undecided.
func TimeoutOf(a *analysis.FailureAnalysis) *races.Race {
	f := a.Failing.Failure
	r := &races.Race{Class: races.Undecided, IsTimeout: true, Test: a.Failing.Test, Failure: *f, Schedule: a.Schedule, Cause: f.Place, First: a.Seen.Round, Runs: 1}
	versions := a.Result.AllKubernetes()
	r.Kubernetes = versions[len(versions)-1].Version
	r.Trigger = TriggerOf(a)
	r.OtherSpecs = races.OtherSpecs(a.Result.Order, a.Schedule)
	r.Sides = append([]races.RaceSide{races.FailedAssertion(r)}, a.SidesOf(runquery.First(a.Operations(), runquery.HasFault))...)
	for _, test := range a.Result.Tests {
		for i := range test.Stalls {
			r.Sides = append(r.Sides, runquery.SideOfVisit(test.Name, &test.Stalls[i].SyncVisit))
		}
	}
	r.Evidence = []string{fmt.Sprintf("the test gives up %v after the delay has begun", runquery.Rounded(WaitedFor(a.Result, a.Failing)))}
	if a.IsCutShort {
		r.Evidence = append(r.Evidence, "the search ended before it had found the shortest delay, so a race is not ruled out")
	} else {
		r.Evidence = append(r.Evidence, "it does not fail in this way with a shorter delay, so its limit is too short for a slow machine, or the operation is really that slow")
	}
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, races.BlamedCode{Lines: []wire.StackLine{f.Place}, Detail: "timeout"})
	return r
}
