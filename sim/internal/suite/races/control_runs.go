package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// getsFurther reports whether a control run passes the assertion that has failed. The control may break a later one.
func (a *analysis) getsFurther(t *suite.TestRun) bool {
	if t.Failure == nil {
		return t.State == wire.Passed
	}
	return !a.failsAgain(t) && len(acceptedWrites(t)) > len(acceptedWrites(a.failing))
}

// paused makes the failed assertion patient, whichever library it uses: the reply to the test's last write before the
// failure is late. A test without a write waits before its first request.
func (a *analysis) paused(s Schedule, length time.Duration) Schedule {
	var pause engine.Fault
	if w := last(a.failing.Operations, isTestWrite); w != nil {
		pause = engine.Fault{Point: w.Point.String(), Effect: fault.LateReply(length)}
	} else if r := first(a.failing.Operations, isTestRequest); r != nil {
		pause = engine.Fault{Point: r.Point.String(), Delay: length}
	}
	if pause.Point == "" || length == 0 {
		return s
	}
	return s.with(pause)
}

// resynced runs a schedule in which the controllers enqueue their keys again at some time. The result is empty if the binary
// cannot do that.
func (a *analysis) resynced(s Schedule, at time.Duration) *suite.TestRun {
	if a.result.Missing.Contains(capability.Resync) {
		return &suite.TestRun{}
	}
	return a.testIn(a.runChanged(s, func(c *suite.Invocation) { c.Plan.ResyncAt = at }))
}

// inStep runs a schedule with a test that waits after each of its writes.
func (a *analysis) inStep(s Schedule, wait time.Duration) *suite.TestRun {
	return a.testIn(a.runChanged(s, func(c *suite.Invocation) {
		c.Plan.Timeout += wait * time.Duration(len(a.operations()))
		c.Plan.Rules = map[string]suite.Rule{}
		for _, e := range s.Entries {
			c.Plan.Rules[e.Name] = answeredLate(isTestWrite, wait)
		}
	}))
}

// racesOutsideCluster returns the test's write whose late reply is the only fault, if the same stall just before the test's
// next request does no harm. The cluster cannot tell those two apart.
func racesOutsideCluster(a *analysis) *suite.Operation {
	all := a.failing.Operations
	i := slices.IndexFunc(all, func(o *suite.Operation) bool { return o.ByTest() && o.Fault.Effect != nil })
	if i < 0 || len(a.schedule.Faults()) > 1 {
		return nil
	}
	next := first(all[i+1:], isTestRequest)
	if next == nil {
		return nil
	}
	moved := a.schedule.withFaults(len(a.schedule.Entries)-1, fault.Schedule{{Point: next.Point.String(), Delay: all[i].Fault.Lasts()}})
	control := a.testIn(a.run(moved))
	if !a.getsFurther(control) {
		return nil
	}
	return all[i]
}

func passesWithGarbageCollector(a *analysis) bool {
	fakes := a.search.Suite.Fakes.Names
	if slices.Contains(fakes, garbageCollector) || !deletesAnOwner(a.operations()) {
		return false
	}
	return a.getsFurther(a.testIn(a.runChanged(a.schedule, func(c *suite.Invocation) { c.Fakes.Names = append(slices.Clip(fakes), garbageCollector) })))
}
