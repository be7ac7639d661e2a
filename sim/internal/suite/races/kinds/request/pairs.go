package request

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file predicts from one run of a test which of its operations can race. A delay matters only if it changes what a read
// returns, or which write wins.

// A predicted operation is one that can take a fault, with the operations that would overtake it.
type predicted struct {
	*suite.Operation
	// writer is the write that a watch event reports. For a request, or if that write is unknown, it is the operation itself.
	writer *suite.Operation
	// hasChanges reports that the operation has changed an object.
	hasChanges bool
	// step counts how often the test has waited for the controllers and then written again. Faults in different steps are independent.
	step int
	// situation tells apart the uses of one line of a controller: what the test has written last, and whether the test looks at
	// objects of that kind. Only some tests notice a given order, so a pair is tried once in each situation.
	situation string
	// overtakers follow the operation so closely that one delay reverses the two. Each has other lines.
	overtakers []*suite.Operation
}

// maxRepeats is how many operations of one name a prediction keeps. Further ones are polls, or the passes of a loop.
const maxRepeats = 24

// maxRecent bounds how many earlier operations of its kind an operation can overtake, so that a hot loop costs linear time.
const maxRecent = 32

// A predictor reads the operations of one test in their order.
type predictor struct {
	// reach is the length of a delay.
	reach      time.Duration
	all        []*predicted
	recent     map[string][]*predicted
	lastWrites map[engine.Ref]*suite.Operation
	// isReadByTest holds kinds.
	isReadByTest map[string]bool
	// polls holds the last read from each stack since the test's last write.
	polls     map[*wire.Origin]*suite.Operation
	hasWaited bool
	// isPolled holds the stacks from which the test has read twice without a write between.
	isPolled map[*wire.Origin]bool
	// lastAction is that of the test's last write, and busyAt the time of the last operation that is not the test's.
	lastAction string
	busyAt     time.Duration
	step       int
}

// predict returns the operations that can take a fault, without their changes.
func predict(operations []*suite.Operation, reach time.Duration) []*predicted {
	p := &predictor{
		reach: reach, recent: map[string][]*predicted{}, lastWrites: map[engine.Ref]*suite.Operation{},
		isReadByTest: map[string]bool{}, polls: map[*wire.Origin]*suite.Operation{}, isPolled: map[*wire.Origin]bool{},
	}
	for _, o := range runquery.Filter(operations, runquery.IsTestRead) {
		p.isReadByTest[o.Point.Kind] = true
	}
	for _, o := range operations {
		kept := *o
		kept.Changes = nil
		p.pair(&kept, runquery.ChangesState(o))
		p.follow(&kept)
		for _, change := range o.Changes {
			p.lastWrites[change.Ref] = &kept
		}
		if o.Point.Verb != suite.VerbRead && o.Point.N <= maxRepeats {
			p.keep(&kept, len(o.Changes) > 0)
		}
	}
	for _, o := range p.all {
		if p.isPolled[o.Origin] { // the poll has waited for its overtakers
			o.overtakers = nil
		}
	}
	return p.all
}

// pair enters an operation as an overtaker of the recent ones.
func (p *predictor) pair(later *suite.Operation, changesState bool) {
	previousPoll := p.polls[later.Origin]
	sawChange := false
	for _, earlier := range p.recent[later.Point.Kind] {
		if !runquery.MayBeSameObject(earlier.Object, later.Object) || later.Raised-earlier.Raised >= p.reach {
			continue
		}
		if previousPoll != nil && !earlier.ByTest() {
			// A poll that misses the first change since its last read only waits longer. If it misses a later one, it sees a state
			// between the two.
			isNew := earlier.At > previousPoll.At && earlier.IsWrite()
			isBetween := isNew && sawChange
			sawChange = sawChange || isNew
			if !isBetween {
				continue
			}
		}
		isKnown := slices.ContainsFunc(earlier.overtakers, runquery.FromSameLines(later))
		if !isKnown && canOvertake(later, earlier.Operation, changesState) {
			earlier.overtakers = append(earlier.overtakers, later)
		}
	}
}

// canOvertake reports whether a delay of the earlier of two operations on one object changes what either does.
func canOvertake(later, earlier *suite.Operation, changesState bool) bool {
	switch {
	case later.IsEvent():
		return false
	case earlier.IsEvent():
		isWokenByIt := !later.ByTest() && later.At == earlier.At // such a reconcile is just as late
		return later.Point.Verb == suite.VerbRead && later.At >= earlier.At && !isWokenByIt
	case earlier.ByTest():
		return !later.ByTest() && changesState
	}
	return later.ByTest() || later.Queue != earlier.Queue
}

// follow keeps track of the test's steps.
func (p *predictor) follow(o *suite.Operation) {
	switch {
	case !o.ByTest():
		p.busyAt = o.Raised
	case o.IsWrite():
		if p.hasWaited || o.Raised-p.busyAt >= planning.ShortDelay {
			p.step++
		}
		p.busyAt = o.Raised
		p.hasWaited = false
		p.lastAction = o.Point.Action()
		clear(p.polls)
	default:
		if p.polls[o.Origin] != nil {
			p.hasWaited = true
			p.isPolled[o.Origin] = true
		}
		p.polls[o.Origin] = o
	}
}

// keep adds an operation to the result. Later ones can overtake an event, a controller's change, or a read of the test.
func (p *predictor) keep(o *suite.Operation, hasChanges bool) {
	kind := o.Point.Kind
	kept := &predicted{Operation: o, writer: o, hasChanges: hasChanges, step: p.step, situation: fmt.Sprint(p.lastAction, p.isReadByTest[kind])}
	if writer := p.lastWrites[o.Object]; o.IsEvent() && writer != nil {
		kept.writer = writer
	}
	p.all = append(p.all, kept)
	changesCluster := hasChanges && !o.ByTest()
	if o.IsEvent() || changesCluster || runquery.IsTestRead(o) {
		recent := p.recent[kind]
		recent = append(recent, kept)
		p.recent[kind] = recent[max(len(recent)-maxRecent, 0):]
	}
}

// linesOf returns the lines by which an aim knows an operation. Each caller of a test's helper expects something else.
func linesOf(o *suite.Operation) []wire.StackLine {
	if o.ByTest() {
		return o.Stack
	}
	return suite.LineAndCaller(o.Stack)
}
