package coverage

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Constant is a text with which the code compares a field.
type Constant struct {
	// Name is the constant's identifier, or "" for a literal.
	Name string
	// Value is "" if a dependency declares the constant, because dependencies are not loaded.
	Value string
}

// ConditionTypes is the key of FieldUses.Compared for the constants that the code passes to the helpers for conditions, as in
// meta.IsStatusConditionTrue(job.Status.Conditions, JobFailed).
const ConditionTypes = "conditions"

// FieldUses says which fields the reconcile code reads, in objects of any type. Its keys are names in lower case, so that the
// JSON name of a field finds its Go name.
type FieldUses struct {
	// Selected holds the names of the fields that the code selects.
	Selected map[string]bool
	// Indexed holds the names of the fields of which the code takes an item or a part, also through a variable.
	Indexed map[string]bool
	// Quoted holds the literals that the code passes to functions, as in unstructured.NestedString(o, "status", "url").
	Quoted map[string]bool
	// Compared holds the distinct constants with which the code compares each field, in the order of the source.
	Compared map[string][]Constant
}

// Reads reports whether the code may read a field, in a typed or in an unstructured object.
func (u *FieldUses) Reads(name string) bool { return u.Selected[name] || u.Quoted[name] }

// UsesIn returns what the code that controllers can reach does with fields.
func UsesIn(p *Codebase) FieldUses {
	u := FieldUses{Selected: map[string]bool{}, Indexed: map[string]bool{}, Quoted: map[string]bool{}, Compared: map[string][]Constant{}}
	index := func(list ast.Expr) {
		for _, origin := range p.origins(list) {
			u.Indexed[strings.ToLower(strings.TrimPrefix(source.ValueName(origin), "Get"))] = true
		}
	}
	compare := func(field string, with ...ast.Expr) {
		field = strings.ToLower(field)
		for _, c := range constantsIn(p, with) {
			if field != "" && !slices.Contains(u.Compared[field], c) {
				u.Compared[field] = append(u.Compared[field], c)
			}
		}
	}
	visit := func(syntax ast.Node) {
		switch e := syntax.(type) {
		case *ast.SelectorExpr:
			u.Selected[strings.ToLower(e.Sel.Name)] = true
		case *ast.IndexExpr:
			index(e.X)
		case *ast.SliceExpr:
			index(e.X)
		case *ast.BinaryExpr:
			if e.Op == token.EQL || e.Op == token.NEQ {
				compare(source.Name(unconverted(e.X)), e.Y)
				compare(source.Name(unconverted(e.Y)), e.X)
			}
		case *ast.SwitchStmt:
			for _, clause := range e.Body.List {
				compare(source.Name(unconverted(e.Tag)), clause.(*ast.CaseClause).List...)
			}
		case *ast.CallExpr:
			for _, argument := range e.Args {
				if text, is := source.StringLiteral(argument); is {
					u.Quoted[strings.ToLower(text)] = true
				}
			}
			if isAboutConditions(e) {
				compare(ConditionTypes, e.Args...)
			}
		}
	}
	for _, n := range p.nodes {
		if n.reachable {
			n.inspect(visit)
		}
	}
	return u
}

// constantsIn returns the constants from which some expressions may get their values.
func constantsIn(p *Codebase, expressions []ast.Expr) (all []Constant) {
	for _, e := range expressions {
		for _, origin := range p.origins(unconverted(e)) {
			origin = unconverted(origin)
			if value := p.constant(origin); value != "" || isOfDependency(p, origin) {
				all = append(all, Constant{Name: source.Name(origin), Value: value})
			}
		}
	}
	return all
}

// isOfDependency reports whether an expression names something that a dependency declares, such as batchv1.JobFailed.
func isOfDependency(p *Codebase, e ast.Expr) bool {
	selector, is := e.(*ast.SelectorExpr)
	if !is || p.object(selector) != nil {
		return false
	}
	_, isIdentifier := selector.X.(*ast.Ident)
	_, isVariable := p.object(selector.X).(*types.Var)
	return isIdentifier && !isVariable
}

// unconverted returns the operand of a conversion to string, or else the expression itself.
func unconverted(e ast.Expr) ast.Expr {
	if call, is := e.(*ast.CallExpr); is && source.Name(call.Fun) == "string" && len(call.Args) == 1 {
		return call.Args[0]
	}
	return e
}

// isAboutConditions reports whether the function of a call, its package or one of its arguments is named after conditions.
func isAboutConditions(call *ast.CallExpr) bool {
	parts := append([]ast.Expr{call.Fun}, call.Args...)
	if selector, is := call.Fun.(*ast.SelectorExpr); is {
		parts = append(parts, selector.X)
	}
	return slices.ContainsFunc(parts, func(e ast.Expr) bool { return strings.Contains(strings.ToLower(source.ValueName(e)), "condition") })
}
