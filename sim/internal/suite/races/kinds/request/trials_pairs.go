package request

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An objectConflict is a write of a controller that is followed by another actor's write to the same object.
type objectConflict struct {
	first, second engine.Point
	// place names the lines of both writes, and gap is the time between the two requests.
	place string
	gap   time.Duration
	// lines are those by which an aim knows both writes, and stacks are their whole stacks.
	lines, stacks [][]wire.StackLine
	// isOfTest reports that the second write is the test's.
	isOfTest bool
}

// objectConflictsOf returns the conflicts among a test's operations, in their order.
func objectConflictsOf(all []*suite.Operation) (conflicts []objectConflict) {
	lastWrites := map[engine.Ref]*suite.Operation{}
	for _, o := range all {
		if !o.IsWrite() || !runquery.ChangesState(o) || o.Point.Object == suite.Leftover {
			continue
		}
		object := o.Changes[0].Ref // a create may have generated the name
		previous := lastWrites[object]
		lastWrites[object] = o
		if previous == nil || previous.ByTest() || previous.Point.Verb == "create" {
			continue
		}
		if o.ByTest() || o.Queue != previous.Queue {
			conflicts = append(conflicts, objectConflict{
				first: previous.Point, second: o.Point, isOfTest: o.ByTest(),
				place: runquery.LineOf(previous) + " against " + runquery.LineOf(o), gap: o.Raised - previous.Raised,
				lines:  [][]wire.StackLine{linesOf(previous), linesOf(o)},
				stacks: [][]wire.StackLine{previous.Stack, o.Stack},
			})
		}
	}
	return conflicts
}

// reverseWrites aims at each pair of lines whose writes conflict. The trials that delay all writes of one name cannot:
// they move both writes, or they make the test fail at an earlier step.
func (s *survey) reverseWrites(all *trialList) {
	for _, c := range s.conflicts {
		delay := max(s.Long, runquery.Rounded(c.gap+s.Short))
		if delay+s.Short > s.Allowance {
			continue
		}
		aim := s.searched.AimAt(c.first.Name()+" is overtaken by "+c.second.Name(), c.lines...)
		aims := []planning.Aim{s.searched.Through(aim, c.stacks...)}
		held := runquery.Late(runquery.At(c.first), delay)
		if !c.isOfTest {
			all.add(trial{place: c.place, rank: rankPlace, aims: aims}, held)
			continue
		}
		// The write lands after the test has read the object, and before the test's own write.
		all.add(trial{place: c.place, rank: rankBroad, aims: aims}, held, runquery.Late(runquery.At(c.second), delay+s.Short))
	}
}
