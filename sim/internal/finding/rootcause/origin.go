package rootcause

import (
	"go/ast"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// originOf follows the error of the return statement path[i] back through the functions that wrap it or pass it on. It
// returns the index of the return statement at which the error starts.
func (l *listing) originOf(path []visit, i int) int {
	for {
		callee := innermostGuard(path, i) - 1
		if callee < 0 && l.returnsVariable(path[i].Waypoint) {
			callee = l.lastFailingCallee(path, i)
		}
		if callee < 0 || !l.failsAt(path[callee].Waypoint) {
			return i
		}
		i = callee
	}
}

// innermostGuard returns the index of the innermost block around the return statement path[i], or -1. That block tests the
// error, whereas an outer one may be about anything.
func innermostGuard(path []visit, i int) int {
	for j := range guardsOf(path, i) {
		return j
	}
	return -1
}

// lastFailingCallee returns the last return statement that has a condition and an error, among those that run during the
// call which ends at path[i]. The result is -1 if there is none. A reconciler often keeps such an error in a variable, and
// returns it only after it has written the status.
func (l *listing) lastFailingCallee(path []visit, i int) int {
	caller := frameAt(path[i].Waypoint)
	for j, v := range slices.Backward(path[:i]) {
		if v.Kind == engine.EntersFunction && caller.has(v.Waypoint) {
			break
		}
		if l.failsAt(v.Waypoint) && innermostGuard(path, j) >= 0 {
			return j
		}
	}
	return -1
}

// returnsVariable reports whether the last result of a return statement is a variable, and not a call that may fail itself.
func (l *listing) returnsVariable(w *engine.Waypoint) bool {
	r := l.of(w)
	return r != nil && slices.ContainsFunc(nodesOf[*ast.ReturnStmt](r), func(s *ast.ReturnStmt) bool {
		if source.Line(s.Pos()) != w.Line || len(s.Results) == 0 {
			return false
		}
		_, isVariable := s.Results[len(s.Results)-1].(*ast.Ident)
		return isVariable
	})
}
