package cause

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// A departure is the place at which a reconcile leaves the code path that leads to a write. In this
// example, the return statement is the departure from the Create, and the if statement is its guard:
//
//	if job.Status.Started {
//		return nil
//	}
//	return r.Create(ctx, pod)
type departure struct {
	// at is the return statement, or else the block that the reconcile does not enter.
	at *engine.Waypoint
	// guard is the block whose condition decides. It is nil for a return statement outside any block.
	guard *engine.Waypoint
}

// mistake identifies a departure by its function and the text of its condition.
func (d *departure) mistake() Mistake {
	m := Mistake{Class: ids.Decides, Where: frameAt(d.at).name()}
	if d.guard != nil {
		m.What = d.guard.Condition
	}
	return m
}

// mark marks the line of a departure, with its condition.
func (d *departure) mark(act Act) Mark {
	m := frameAt(d.at).mark(act)
	if d.guard != nil {
		m.Condition, m.Entered = d.guard.Condition, d.at != d.guard
	}
	return m
}

// narrowed returns the departure of a return statement with the outermost guard that the path to the write in a passing run does not
// enter. A block that both runs enter decides nothing, such as a case whose write follows the switch. Mistakes keep the wider
// guard, because baselines store their IDs.
func (d *departure) narrowed(reconcile, passing []visit) *departure {
	returns := lastIndex(reconcile, func(v visit) bool { return v.Waypoint == d.at })
	if d.guard == nil || !isReturn(d.at) || returns < 0 || !passes(passing, d.guard) {
		return d
	}
	for _, i := range slices.Backward(guardsOf(reconcile, returns)) {
		if block := reconcile[i].Waypoint; !passes(passing, block) {
			return &departure{at: d.at, guard: block}
		}
	}
	return d
}

// in returns the departure of a turn that a reconcile takes.
func (t *turn) in(reconcile []visit) *departure {
	if t.block != nil {
		return &departure{at: t.block, guard: t.block}
	}
	return returnAt(reconcile[:t.last], reconcile[t.last].Waypoint)
}

// returnAt returns the departure of a return statement that follows a path. Its guard is the innermost block around it.
func returnAt(path []visit, statement *engine.Waypoint) *departure {
	d := &departure{at: statement}
	for _, v := range path {
		if frameAt(statement).has(v.Waypoint) && encloses(v.Waypoint, statement.Line) && (d.guard == nil || v.Line > d.guard.Line) {
			d.guard = v.Waypoint
		}
	}
	return d
}

// doesNothing reports whether the departure is a short block that only returns without an error. A longer
// block does not count, because it may do the same work in another way.
func (d *departure) doesNothing() bool {
	const lines = 3
	return d.at.Kind == engine.ReturnsNil && d.guard != nil && d.guard.End-d.guard.Line <= lines
}

// lastReconcileOf returns the visits from the last call of the function reconciler onwards, or nil if that
// function is never called.
func lastReconcileOf(reconciler frame, visits []visit) []visit {
	for i, v := range slices.Backward(visits) {
		if v.enters(reconciler) {
			return visits[i:]
		}
	}
	return nil
}

// departure finds out why a reconcile does not make a write, whose call stack is known from another run.
// For each function of that stack, outermost first, it checks whether the reconcile returned before the
// call, or skipped a block around the call. The result is nil if the visits show neither.
func (p *program) departure(reconcile []visit, write []frame) *departure {
	for _, f := range slices.Backward(p.reconcile(write)) {
		last := lastIndex(reconcile, func(v visit) bool { return f.has(v.Waypoint) })
		if last < 0 {
			return nil
		}
		if v := reconcile[last]; isReturn(v.Waypoint) && v.End < f.Line {
			return p.origin(reconcile, last)
		}
		for _, block := range p.places[f.File] { // outer blocks ran first
			if f.has(block) && encloses(block, f.Line) && !passes(reconcile, block) {
				return &departure{at: block, guard: block}
			}
		}
	}
	return nil
}

// origin returns the departure of the return statement reconcile[i]. A statement such as "if err != nil {
// return err }" may only pass on what a called function decided. origin then returns the departure in the
// called function.
func (p *program) origin(reconcile []visit, i int) *departure {
	d := &departure{at: reconcile[i].Waypoint}
	guard := p.guardOf(reconcile, i)
	if guard < 0 {
		return d
	}
	d.guard = reconcile[guard].Waypoint
	if guard == 0 {
		return d
	}
	callee := reconcile[guard-1].Waypoint
	inCallee := func(f frame) bool { return f.has(callee) }
	if !isReturn(callee) || frameAt(d.at).has(callee) || p.guardOf(reconcile, guard-1) < 0 {
		return d
	}
	failed := callee.Kind == engine.ReturnsValue && d.at.Kind == engine.ReturnsValue && strings.HasSuffix(d.guard.Condition, "err != nil")
	works := p.writesIn(inCallee) && !p.writesIn(func(f frame) bool { return inCallee(f) && f.Line < callee.Line }) // the callee returns before any of its writes
	if failed && !p.writesIn(inCallee) || works {
		return p.origin(reconcile, guard-1)
	}
	return d
}

// guardOf returns the index of the block whose condition leads to the return statement visits[i], or -1. Of
// the blocks around the statement, guardOf chooses the outermost that contains no write, or else the
// innermost.
func (p *program) guardOf(visits []visit, i int) int {
	guard := -1
	for _, j := range guardsOf(visits, i) {
		block := visits[j].Waypoint
		if guard < 0 || !p.writesIn(func(f frame) bool { return f.has(block) && encloses(block, f.Line) }) {
			guard = j
		}
	}
	return guard
}

// guardsOf returns the indexes of the blocks around the return statement visits[i], from the innermost to the outermost.
func guardsOf(visits []visit, i int) (all []int) {
	returns := frameAt(visits[i].Waypoint)
	for j, v := range slices.Backward(visits[:i]) {
		if v.enters(returns) {
			break
		}
		if returns.has(v.Waypoint) && encloses(v.Waypoint, returns.Line) {
			all = append(all, j)
		}
	}
	return all
}

// handling returns the place at which a reconcile drops the error of a failed request. after holds the
// visits that follow the response. That place is the first return without an error from one of the
// request's callers, or else the last block that the reconcile enters and does not return from.
func (p *program) handling(after []visit, request []frame) *departure {
	var last *departure
	for i, v := range after {
		switch calls := slices.ContainsFunc(request, func(f frame) bool { return f.has(v.Waypoint) }); {
		case v.Kind == engine.ReturnsNil && calls && p.guardOf(after, i) >= 0:
			return &departure{at: v.Waypoint, guard: after[p.guardOf(after, i)].Waypoint}
		case v.Kind != engine.EntersBlock || !strings.Contains(strings.ToLower(v.Condition), "err"):
		case !slices.ContainsFunc(after[i:], func(next visit) bool {
			return next.Kind == engine.ReturnsValue && frameAt(v.Waypoint).has(next.Waypoint) && encloses(v.Waypoint, next.Line)
		}):
			if last == nil || !encloses(last.at, v.Line) {
				last = &departure{at: v.Waypoint, guard: v.Waypoint}
			}
		}
	}
	return last
}

// blockedIn returns the innermost function of a request's call stack from which the reconcile never
// returns. ok is false if the outermost function, the reconciler, returns.
func blockedIn(reconcile []visit, request []frame) (f frame, ok bool) {
	returns := func(f frame) bool {
		last := lastIndex(reconcile, func(v visit) bool { return f.has(v.Waypoint) })
		return last < 0 || isReturn(reconcile[last].Waypoint)
	}
	if len(request) == 0 || returns(request[len(request)-1]) {
		return f, false
	}
	return request[slices.IndexFunc(request, func(f frame) bool { return !returns(f) })], true
}
