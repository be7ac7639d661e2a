package stall

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// describeStallIn is describeStall, but names the test where several run.
func describeStallIn(t *suite.TestRun, stall wire.AppliedStall, isRival bool) string {
	switch {
	case stall.Point() == wire.ParallelResume:
		return fmt.Sprintf("%q resumes %v late", t.Name, stall.Delay)
	case isRival:
		return fmt.Sprintf("in %q, %s", t.Name, describeStall(stall))
	}
	return describeStall(stall)
}

func describeStall(s wire.AppliedStall) string {
	text := fmt.Sprintf("%s stalls for %v before it %s", runquery.GoroutineAt(&s.SyncPlace), s.Delay, runquery.ActionAt(&s.SyncPlace))
	return races.RaceSide{Text: text, Stack: s.Stack[:min(len(s.Stack), 1)]}.String()
}

// explainStalls completes the race of a schedule with stalls. Many stalls lead to one wrong order, so the failed assertion
// identifies a race of the test. One assertion may also meet several mistakes of the code under test, so the ID of any other
// race adds the activities that are held.
func explainStalls(a *analysis.FailureAnalysis, r *races.Race) {
	f := a.Failing.Failure
	blamed := races.BlamedCode{Lines: []wire.StackLine{f.Place}}
	r.Cause = f.Place
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, blamed)

	stalls := a.Stalls()
	r.Stalled = runquery.StalledActivities(a.Suite().Module, stalls)
	if r.Class != races.TestRace && len(r.Stalled) > 0 {
		blamed.Detail = strings.Join(r.Stalled, "\n")
		r.Supersede(races.Identify(a.Suite(), r, blamed))
	}
	stall := stalls[len(stalls)-1]
	var test string
	for _, t := range a.Result.Tests {
		if len(t.Stalls) > 0 {
			test = t.Name
		}
	}
	late := runquery.SideOfVisit(test, &stall.SyncVisit)
	assertion := races.FailedAssertion(r)
	switch {
	case stall.Overtaker != nil && !runquery.IsIncidental(&stall.SyncPlace):
		r.Sides = []races.RaceSide{runquery.SideOfVisit(test, stall.Overtaker), late}
	case a.Failing.End < stall.At+stall.Delay:
		r.Sides = []races.RaceSide{assertion, late}
	default:
		r.Sides = []races.RaceSide{late, assertion}
	}
	isCuredByWaiting := r.Class == races.TestRace && !stallsOnlyTest(stalls) && !isOfTestsSetUp(stall)
	if len(stall.Stack) > 0 && !isCuredByWaiting {
		r.Cause = stall.Stack[0]
	}
}
