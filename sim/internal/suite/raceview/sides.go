package raceview

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// markSides finds the sides of a race by their call stacks. A side has no row if the test fails before it is even sent.
func markSides(rows []*Row, sides []races.Side) {
	from := 0
	for i, side := range sides {
		if row := rowOfSide(rows, from, side); row != nil {
			row.Side, from = i+1, slices.Index(rows, row)+1
		}
	}
}

// rowOfSide chooses among the rows with a side's stack. It prefers one with a fault, then one of a controller during a
// fault, and then the last one. Only a row with a fault may precede rows[from].
func rowOfSide(rows []*Row, from int, side races.Side) (last *Row) {
	has := func(stack []wire.Frame) bool { return lines(stack) == lines(side.Stack) }
	faulted := slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool { return r.Fault() == "" })
	for _, r := range faulted {
		if r.Side == 0 && (has(r.Stack()) || r.Operation.IsEvent() && has(writerOf(rows, r))) {
			return r
		}
	}
	var during []*Row
	for _, r := range rows[from:] {
		switch {
		case len(side.Stack) == 0:
		case r.isFailure() && last == nil && has(r.Test.Failure.Stack):
			last = r
		case !has(r.Stack()):
		case !r.Operation.ByTest() && slices.ContainsFunc(faulted, r.overtakes):
			during = append(during, r)
		default:
			last = r
		}
	}
	if len(during) == 0 {
		return last
	}
	return during[max(slices.IndexFunc(during, func(r *Row) bool { return leadsToChange(rows, r) }), 0)]
}

// overtakes reports whether the row happens while another one is late. A read of another object of the same kind does not count.
func (r *Row) overtakes(late *Row) bool {
	own, other := r.Operation.Object, late.Operation.Object
	if !r.Operation.IsWrite() && own.Kind == other.Kind && own.Name != "" && other.Name != "" && own != other {
		return false
	}
	return late.Raised <= r.At && r.Raised < max(late.At, late.Raised+late.Operation.Fault.Lasts())
}

// leadsToChange reports whether a row's controller changes an object before it gets to the same line again.
func leadsToChange(rows []*Row, row *Row) bool {
	for _, r := range rows[slices.Index(rows, row):] {
		if r != row && slices.Equal(r.Stack(), row.Stack()) {
			break
		}
		if r.queue() == row.queue() && len(r.Changes) > 0 {
			return true
		}
	}
	return false
}

func (r *Row) isFailure() bool { return r.Point.Verb == verbEnd && r.Test.Failure != nil }

// writerOf returns the stack of the write that a watch event tells of.
func writerOf(rows []*Row, event *Row) []wire.Frame {
	for _, r := range slices.Backward(rows) {
		if r.At <= event.Raised && slices.ContainsFunc(r.Changes, func(c engine.Change) bool { return c.Ref == event.Operation.Object }) {
			return r.Stack()
		}
	}
	return nil
}

// lines leaves out the functions of a stack, because inlining changes the names of closures.
func lines(stack []wire.Frame) string {
	var all []string
	for _, f := range stack {
		all = append(all, f.String())
	}
	return strings.Join(all, " ")
}
