package runquery

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file finds a worker that the tests' own code keeps from its next reconcile.

// LastOperationBefore returns the last operation of the key's reconciles before some time, or nil. It also returns nil for a
// key that has chosen to wait for long.
func (k UnfinishedKey) LastOperationBefore(t *suite.TestRun, at time.Duration) *suite.Operation {
	if k.IsRoutine() {
		return nil
	}
	return Last(t.Operations, func(o *suite.Operation) bool { return k.hasMade(o) && o.At < at })
}

// HoldingPlace returns the channel operation in a test file at which a worker has arrived after its operation last, and that it
// has not left before some time. t is a surveyed test.
func HoldingPlace(t *suite.TestRun, last *suite.Operation, until time.Duration) (_ wire.StackLine, ok bool) {
	if t.Sync == nil || len(last.Stack) == 0 {
		return wire.StackLine{}, false
	}
	outermost := func(stack []wire.StackLine) string { return stack[len(stack)-1].Function }
	for _, p := range t.Sync.Places {
		mayBlock := p.Verb == wire.SyncSend || p.Verb == wire.SyncReceive || p.Verb == wire.SyncSelect
		if !mayBlock || p.OnTest || !p.IsOwn || !p.Site.InTestFile() || outermost(p.Stack) != outermost(last.Stack) {
			continue
		}
		for _, visit := range p.Visits {
			if visit.At >= last.At && visit.At < until && !goesOnBetween(t, visit, until) {
				return p.Site, true
			}
		}
	}
	return wire.StackLine{}, false
}

// goesOnBetween reports whether the goroutine of a visit has come to another place at a later instant before some time.
func goesOnBetween(t *suite.TestRun, from wire.StallSpot, until time.Duration) bool {
	return slices.ContainsFunc(t.Sync.Places, func(p wire.SurveyedPlace) bool {
		return slices.ContainsFunc(p.Visits, func(v wire.StallSpot) bool { return v.Goroutine == from.Goroutine && v.At > from.At && v.At < until })
	})
}
