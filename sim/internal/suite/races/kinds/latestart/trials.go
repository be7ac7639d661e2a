package latestart

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// longestWait bounds the polls of a test with a long time limit, and stays well below the analysis.Patience of a control run.
const longestWait = 10 * time.Second

// A startTrial starts one listener late in one test.
type startTrial struct {
	planning.TrialKey
	test    string
	parents []string
	// listener has no number, so that it is the same in all tests.
	listener wire.ListenerStart
	aims     []startAim
	fault    engine.Fault
}

// A startAim is a sort of event that a listener loses, or gets in another form, if it starts late.
type startAim struct {
	listener    wire.ListenerStart
	kind, event string
	// followsWrite reports that the listener has written before the event. The test then probably waits for that write, so
	// that the listener starts in time for the event.
	followsWrite bool
}

// trialsOf returns a trial for each listener that has work in a surveyed test.
func trialsOf(test *suite.TestRun) (all []startTrial) {
	if test.Sync == nil {
		return nil
	}
	_, _, room := planning.RoomForDelays(test.Waits)
	for _, start := range test.Sync.Starts {
		own := runquery.Filter(test.Operations, worksFor(start))
		if len(own) == 0 {
			continue
		}
		listener := wire.ListenerStart{StartPoint: wire.StartPoint{Listener: start.Listener}, Name: start.Name}
		aims := aimsOf(listener, test.Operations)
		if aims == nil {
			continue
		}
		// The cluster shows nothing of the listener before its first write, so a wait of the test grows by at most the room.
		first := cmp.Or(runquery.First(own, runquery.ChangesState), own[0])
		delay := runquery.Rounded(first.Raised - test.Start + min(room, longestWait))
		fault := engine.Fault{Point: start.StartPoint.String(), Delay: max(delay, time.Millisecond)}
		all = append(all, startTrial{test: test.Name, parents: test.Parents, listener: listener, aims: aims, fault: fault})
	}
	return all
}

// worksFor matches the operations of a listener. Only those of a controller can be told from those of other listeners.
func worksFor(start wire.ListenerStart) runquery.OperationMatcher {
	return func(o *suite.Operation) bool {
		if start.Listener == wire.OneController {
			return !o.ByTest() && o.Reconciles && o.Queue == start.Name
		}
		return o.Point.Process == wire.ActorController
	}
}

// aimsOf returns the aims of the events that precede a listener's first write, and that of the first event after it. The
// events of the listener's own writes do not count, because they cannot precede its start.
func aimsOf(listener wire.ListenerStart, run []*suite.Operation) (aims []startAim) {
	isOwn := worksFor(listener)
	followsWrite := false
	for _, o := range run {
		if isOwn(o) && runquery.ChangesState(o) {
			followsWrite = true
		}
		if !isEventOfOthers(run, o, isOwn) {
			continue
		}
		aim := startAim{listener, o.Point.Kind, o.Point.Detail, followsWrite}
		if !slices.Contains(aims, aim) {
			aims = append(aims, aim)
		}
		if followsWrite {
			break
		}
	}
	return aims
}

// isEventOfOthers reports whether an operation tells the controllers of a change that a listener has not made itself.
func isEventOfOthers(run []*suite.Operation, o *suite.Operation, isOwn runquery.OperationMatcher) bool {
	if !o.IsEvent() || o.Point.Process != wire.ActorController {
		return false
	}
	writer := runquery.WriterOf(run, o)
	return writer == nil || !isOwn(writer)
}
