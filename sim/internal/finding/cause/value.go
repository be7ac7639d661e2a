package cause

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// An assignment is a place in the operator's source that sets a field.
type assignment struct {
	in *routine
	frame
	// field is the name of the field in Go.
	field string
	// isLiteral is true for a key of a composite literal, which builds a new value instead of changing one.
	isLiteral bool
}

// assignments returns the places at which a path sets the field of a difference, or else the nearest field above it.
// They are in the order in which the path enters their routines.
func (l *listing) assignments(path []visit, d oracle.Difference) []assignment {
	for _, name := range slices.Backward(strings.Split(d.Path(), ".")) {
		var all []assignment
		for _, r := range l.entered(path) {
			all = append(all, slices.DeleteFunc(r.assignmentsOf(name), func(a assignment) bool { return r.turnBefore(path, a.Line) != nil })...)
		}
		if len(all) > 0 {
			return all
		}
	}
	return nil
}

// assignmentsOf returns the places in the routine that set a field with a name in JSON. By Kubernetes' conventions, the
// name in Go differs only in case. Taking the field's address counts too, as in SetStatusCondition(&s.Conditions, c).
func (r *routine) assignmentsOf(name string) (all []assignment) {
	add := func(e ast.Expr, isLiteral bool) {
		if item, ok := e.(*ast.IndexExpr); ok {
			e = item.X
		}
		if _, isField := e.(*ast.SelectorExpr); isField != isLiteral && strings.EqualFold(source.Name(e), name) {
			all = append(all, assignment{r, r.at(e), source.Name(e), isLiteral})
		}
	}
	for _, n := range nodesOf[ast.Node](r) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				add(left, false)
			}
		case *ast.KeyValueExpr:
			add(n.Key, true)
		case *ast.CallExpr:
			for _, argument := range n.Args {
				if address, ok := argument.(*ast.UnaryExpr); ok && address.Op == token.AND {
					add(address.X, false)
				}
			}
		}
	}
	return all
}

// buildOf returns the part of a run's path that builds the object of a write: from the previous write of the same
// reconcile, or else from the start of that reconcile.
func (p *program) buildOf(t *engine.Trace, write int) []visit {
	path := p.reconcileOf(t, write)
	reconciler := p.reconcilerOf(&t.Steps[write])
	previous := p.lastWrite(t.Steps[:write], func(s *engine.Step) bool { return p.isFrom(s, reconciler) })
	return slices.DeleteFunc(path, func(v visit) bool { return v.after <= previous })
}

// reconcileOf returns the path of the reconcile that makes a write, up to that write.
func (p *program) reconcileOf(t *engine.Trace, write int) []visit {
	path := slices.DeleteFunc(p.visits(t, t.Steps[write].At), func(v visit) bool { return v.after > write })
	return lastReconcileOf(p.reconcilerOf(&t.Steps[write]), path)
}

// skippedAssignment returns where a reconcile turns away from all the given assignments, or nil. It ignores a turn that
// also leads past the write itself, whose call stack is write.
func (q *inquiry) skippedAssignment(reconcile []visit, all []assignment, write []frame) *departure {
	entered := q.listing.entered(reconcile)
	for _, a := range slices.Backward(all) {
		if !slices.Contains(entered, a.in) {
			continue
		}
		t := a.in.turnBefore(reconcile, a.Line)
		if t == nil {
			return nil
		}
		if !slices.ContainsFunc(write, func(f frame) bool {
			return a.in.start == f.start && a.File == f.File && a.in.turnBefore(reconcile, f.Line) != nil
		}) {
			return t.in(reconcile)
		}
	}
	return nil
}

// lastAssignment returns the last place at which a path sets the field of a difference. Unless the object is new, that
// place has to change an existing value.
func (l *listing) lastAssignment(path []visit, d oracle.Difference, isNew bool) (_ assignment, ok bool) {
	all := slices.DeleteFunc(l.assignments(path, d), func(a assignment) bool { return a.isLiteral && !isNew })
	// One loop may build objects of several kinds, which have fields of the same name.
	if slices.ContainsFunc(all, func(a assignment) bool { return a.in != all[0].in }) && !state.IsStatus(d.Field) {
		kind, _, _ := strings.Cut(d.Object.Kind, ".")
		if own := slices.DeleteFunc(slices.Clone(all), func(a assignment) bool { return !a.in.mentions(kind) }); len(own) > 0 {
			all = own
		}
	}
	if len(all) == 0 {
		return assignment{}, false
	}
	return all[len(all)-1], true
}

// mentions reports whether the declaration that holds the routine uses a name.
func (r *routine) mentions(name string) bool {
	return slices.ContainsFunc(source.Nodes[*ast.Ident](r.declaration), func(id *ast.Ident) bool { return id.Name == name })
}
