package request

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// inStep runs a schedule with a test that waits after each of its writes.
func inStep(a *analysis.FailureAnalysis, s races.Schedule, wait time.Duration) *suite.TestRun {
	return a.TestIn(a.RunChanged(s, func(c *suite.Invocation) {
		c.Plan.Timeout += wait * time.Duration(len(a.Operations()))
		c.Plan.Rules = map[string]suite.Rule{}
		for _, e := range s.Entries {
			c.Plan.Rules[e.Name] = runquery.AnsweredLate(runquery.IsTestWrite, wait)
		}
	}))
}

// racesOutsideCluster returns the test's write whose late reply is the only fault, if the same stall just before the test's
// next request does no harm. The cluster cannot tell those two apart.
func racesOutsideCluster(a *analysis.FailureAnalysis) *suite.Operation {
	all := a.Failing.Operations
	i := slices.IndexFunc(all, func(o *suite.Operation) bool { return o.ByTest() && o.Fault.Effect != nil })
	if i < 0 || len(a.Schedule.Faults()) > 1 {
		return nil
	}
	next := runquery.First(all[i+1:], runquery.IsTestRequest)
	if next == nil {
		return nil
	}
	moved := a.Schedule.WithFaults(len(a.Schedule.Entries)-1, fault.Schedule{{Point: next.Point.String(), Delay: all[i].Fault.Lasts()}})
	control := a.TestIn(a.Run(moved))
	if !a.GetsFurther(control) {
		return nil
	}
	return all[i]
}

func passesWithGarbageCollector(a *analysis.FailureAnalysis) bool {
	fakes := a.Suite().Fakes.Names
	if slices.Contains(fakes, garbageCollector) || !runquery.DeletesAnOwner(a.Operations()) {
		return false
	}
	return a.GetsFurther(a.TestIn(a.RunChanged(a.Schedule, func(c *suite.Invocation) { c.Fakes.Names = append(slices.Clip(fakes), garbageCollector) })))
}

const garbageCollector = "garbage-collector"
