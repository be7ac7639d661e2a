package latestart

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/relist"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// nameOf returns the subject of a sentence about a listener.
func nameOf(start wire.ListenerStart) string {
	switch {
	case start.Listener == wire.AllInformers:
		return "a controller of plain informers"
	case start.Listener == wire.OneHandler && start.Name != "":
		return "the event handler of " + start.Name
	case start.Listener == wire.OneHandler:
		return "an event handler"
	}
	return runquery.ControllerNamed(start.Name)
}

// DescribeStart returns the clause for a late start.
func DescribeStart(start *wire.AppliedStart) string {
	return fmt.Sprintf("%s starts %v late", nameOf(start.ListenerStart), start.Delay)
}

// Describe implements kinds.FaultKind.
func (LateStartKind) Describe(test *suite.TestRun, _ bool) []string {
	if test.LateStart == nil {
		return nil
	}
	return []string{DescribeStart(test.LateStart) + ", as after a restart, and meets the objects only in its initial list"}
}

// DescribePoint describes an entry of a schedule without the help of a run. It returns "" for a fault of another kind.
func (LateStartKind) DescribePoint(f engine.Fault) string {
	point, isLateStart := wire.ParseStartPoint(f.Point)
	if !isLateStart {
		return ""
	}
	return DescribeStart(&wire.AppliedStart{ListenerStart: wire.ListenerStart{StartPoint: point}, Delay: f.Delay})
}

// Explain implements kinds.FaultKind. The race is between the listener's start and the write that the listener has missed.
func (LateStartKind) Explain(a *analysis.FailureAnalysis, r *races.Race, _ analysis.ControlVerdict) {
	r.Sides = []races.RaceSide{races.FailedAssertion(r)}
	var missed *suite.Operation
	failing, passing := a.ScenarioIn(a.Result), a.ScenarioIn(a.Run(a.Plain(a.Schedule)))
	start := a.Failing.LateStart
	if start != nil { // a saved file may have the fault in an earlier test
		missed = missedWrite(start, failing, passing)
	}
	if missed == nil {
		relist.BlameLostEvent(a, r, "")
		return
	}
	side := a.SidesOf(missed)[0]
	side.Text = fmt.Sprintf("%s %s, because it starts after %s", nameOf(start.ListenerStart), viewOf(missed.Changes[0].Ref, writesBefore(start, failing)), side.Text)
	r.Sides = slices.Insert(r.Sides, 0, side)
	relist.BlameLostEvent(a, r, missed.Object.Kind)
}

func writesBefore(start *wire.AppliedStart, test *suite.TestRun) []*suite.Operation {
	return runquery.Filter(test.Operations, func(o *suite.Operation) bool { return runquery.ChangesState(o) && o.At <= start.At })
}

// missedWrite returns the write before a late start whose event the listener most likely needs, or nil. In the passing run,
// that event is the last one before the write that the failing run omits.
func missedWrite(start *wire.AppliedStart, failing, passing *suite.TestRun) *suite.Operation {
	end := len(passing.Operations)
	if i := slices.Index(passing.Operations, runquery.OmittedWrite(failing, passing)); i >= 0 {
		end = i
	}
	early := writesBefore(start, failing)
	for _, event := range slices.Backward(passing.Operations[:end]) {
		if !event.IsEvent() || event.Point.Process != wire.ActorController {
			continue
		}
		ofKind := runquery.Filter(early, func(o *suite.Operation) bool { return o.Object.Kind == event.Object.Kind })
		if len(ofKind) > 0 {
			sameObject := runquery.Last(ofKind, func(o *suite.Operation) bool { return o.Changes[0].Ref == event.Object })
			return cmp.Or(sameObject, ofKind[len(ofKind)-1]) // a name may be drawn anew in each run
		}
	}
	return nil
}

// viewOf says what a listener sees of an object that some writes have changed before its start.
func viewOf(object engine.Ref, writes []*suite.Operation) string {
	var changes []string
	for _, w := range writes {
		for _, c := range w.Changes {
			if c.Ref == object {
				changes = append(changes, c.Type)
			}
		}
	}
	name := object.Kind + " " + object.Name
	switch first, last := changes[0], changes[len(changes)-1]; {
	case last == engine.Deleted:
		return "never hears of " + name
	case last == engine.Added:
		return "gets " + name + " as part of its initial list"
	case first == engine.Added:
		return "gets the create and the update of " + name + " as one create event"
	}
	return "gets a create event for " + name + " instead of an update"
}
