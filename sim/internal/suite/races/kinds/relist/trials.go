package relist

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// client-go lists again between these times after its watch has ended, unless it has just done so.
const shortestBackOff, longestBackOff = 800 * time.Millisecond, 1600 * time.Millisecond

// A relistTrial closes one watch of one test.
type relistTrial struct {
	planning.TrialKey
	test  string
	aim   relistAim
	fault engine.Fault
}

// A relistAim says which events of a kind's objects a relist merges. Both are the same for a tombstone.
type relistAim struct{ kind, first, last string }

func isRelist(f engine.Fault) bool { return f.Effect == fault.Gone }

// trialsOf returns the first trial for each aim of a test that has passed, if the test's time limit leaves room for it.
func trialsOf(test *suite.TestRun) (all []relistTrial) {
	_, _, room := planning.RoomForDelays(test.Waits)
	add := func(first, last *suite.Operation) {
		// The watch is silent until the back-off alone outlasts the last event.
		hold := max(last.Raised-first.Raised+planning.ShortDelay-shortestBackOff, 0).Round(time.Millisecond)
		aim := relistAim{first.Point.Kind, first.Point.Detail, last.Point.Detail}
		isCovered := slices.ContainsFunc(all, func(t relistTrial) bool { return t.aim == aim })
		if !isCovered && hold+longestBackOff <= room {
			all = append(all, relistTrial{test: test.Name, aim: aim, fault: engine.Fault{Point: first.Point.String(), Delay: hold, Effect: fault.Gone}})
		}
	}
	events := runquery.Filter(test.Operations, isEventOfController)
	for i, event := range events {
		if event.Point.Detail == engine.Deleted {
			add(event, event)
		} else if later := nextChangeByTest(event, events[i+1:], test.Operations); later != nil {
			add(event, later)
		}
	}
	return all
}

// isEventOfController leaves out the test's own watches, which nothing would start again.
func isEventOfController(o *suite.Operation) bool {
	return o.IsEvent() && o.Point.Process == wire.ActorController && o.Point.Object != suite.Leftover
}

// nextChangeByTest returns the first of some later events that reports a write of the test to an event's object, or nil. A
// controller's write would not do, because that write probably waits for the event.
func nextChangeByTest(event *suite.Operation, later, run []*suite.Operation) *suite.Operation {
	return runquery.First(later, func(o *suite.Operation) bool {
		if o.Object != event.Object || o.Version == event.Version {
			return false
		}
		writer := runquery.WriterOf(run, o)
		return writer != nil && writer.ByTest()
	})
}
