package cause

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// The functions of client-go and controller-runtime that send each type of write.
var (
	updaters = []string{"Update", "Patch", "Apply", "CreateOrUpdate", "CreateOrPatch"}
	creators = []string{"Create", "Apply", "CreateOrUpdate", "CreateOrPatch"}
	deleters = []string{"Delete", "DeleteAllOf", "DeleteCollection"}
)

// writers finds the calls in the operator's source that can write objects of one kind. The source has no types, so it
// goes by the names in the declaration of a call's argument.
type writers struct {
	*listing
	kind    string
	methods []string
	// leads caches whether a routine contains such a call, or calls a function that does.
	leads map[*routine]bool
}

func (l *listing) writersOf(kind string, methods []string) *writers {
	return &writers{l, state.BareKind(kind), methods, map[*routine]bool{}}
}

// sends reports whether a call in a routine is one of the methods of a client, for an object of the kind.
func (w *writers) sends(r *routine, call *ast.CallExpr) bool {
	return slices.Contains(w.methods, source.Name(call.Fun)) && len(call.Args) > 1 && w.names(r, call, maxDefinitions)
}

// leadsTo reports whether a call is of one of the operator's functions that may send such a request. That includes a
// helper for all kinds, if the call passes it an object of the kind.
func (w *writers) leadsTo(r *routine, call *ast.CallExpr) bool {
	return slices.ContainsFunc(w.byName[source.Name(call.Fun)], func(callee *routine) bool {
		calls := source.Nodes[*ast.CallExpr](callee.body)
		if _, known := w.leads[callee]; !known {
			w.leads[callee] = false // for a recursive function
			w.leads[callee] = slices.ContainsFunc(calls, func(c *ast.CallExpr) bool { return w.sends(callee, c) || w.leadsTo(callee, c) })
		}
		return w.leads[callee] || w.names(r, call, 1) && takesAnyObject(callee) &&
			slices.ContainsFunc(calls, func(c *ast.CallExpr) bool { return slices.Contains(w.methods, source.Name(c.Fun)) })
	})
}

// takesAnyObject reports whether a function has a parameter of controller-runtime's type Object or ObjectList.
func takesAnyObject(r *routine) bool {
	return slices.ContainsFunc(r.declaration.Type.Params.List, func(f *ast.Field) bool { return strings.TrimSuffix(source.Name(f.Type), "List") == "Object" })
}

// maxDefinitions is how many definitions of variables are followed, as from a pod to the list that a loop ranges over.
const maxDefinitions = 3

// names reports whether an expression, or the definition of a variable in it, names the kind: as a type, as a list, as
// the accessor of a typed client, or as the result of one of the operator's functions.
func (w *writers) names(r *routine, e ast.Node, depth int) bool {
	var operands []ast.Expr
	switch e := e.(type) {
	case *ast.CallExpr:
		if source.Name(e.Fun) == w.kind+"s" || depth < maxDefinitions && slices.ContainsFunc(w.byName[source.Name(e.Fun)], w.returnsKind) {
			return true
		}
		if method, ok := e.Fun.(*ast.SelectorExpr); ok {
			operands = append(operands, method.X)
		}
		if depth == maxDefinitions || source.Name(e.Fun) == "new" || len(w.byName[source.Name(e.Fun)]) > 0 && depth == 1 {
			operands = append(operands, e.Args...)
		}
	case *ast.SelectorExpr:
		return w.isType(e.Sel.Name) || e.Sel.Name == "Items" && w.names(r, e.X, depth)
	case *ast.CompositeLit:
		operands = append(operands, e.Type)
	case *ast.UnaryExpr:
		operands = append(operands, e.X)
	case *ast.StarExpr:
		operands = append(operands, e.X)
	case *ast.IndexExpr:
		operands = append(operands, e.X)
	case *ast.ArrayType:
		operands = append(operands, e.Elt)
	case *ast.Ident:
		return w.isType(e.Name) || depth > 0 && slices.ContainsFunc(definitionsOf(r.declaration, e.Name), func(d ast.Expr) bool { return w.names(r, d, depth-1) })
	}
	return slices.ContainsFunc(operands, func(operand ast.Expr) bool { return w.names(r, operand, depth) })
}

func (w *writers) returnsKind(r *routine) bool {
	results := r.declaration.Type.Results
	return results.NumFields() > 0 && w.names(r, results.List[0].Type, 0)
}

func (w *writers) isType(name string) bool { return name == w.kind || name == w.kind+"List" }

// definitionsOf returns the types and the values with which a function declares the variables of a name.
func definitionsOf(function *ast.FuncDecl, name string) (all []ast.Expr) {
	isName := func(id *ast.Ident) bool { return id.Name == name }
	for n := range ast.Preorder(function) {
		switch n := n.(type) {
		case *ast.Field:
			if slices.ContainsFunc(n.Names, isName) {
				all = append(all, n.Type)
			}
		case *ast.ValueSpec:
			if slices.ContainsFunc(n.Names, isName) {
				all = append(append(all, n.Type), n.Values...)
			}
		case *ast.RangeStmt:
			if source.Name(n.Value) == name {
				all = append(all, n.X)
			}
		case *ast.AssignStmt:
			for i, left := range n.Lhs[:min(len(n.Lhs), len(n.Rhs))] {
				if id, ok := left.(*ast.Ident); ok && isName(id) {
					all = append(all, n.Rhs[i])
				}
			}
		}
	}
	return all
}
