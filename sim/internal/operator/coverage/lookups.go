package coverage

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Lookup is a constant key that the code looks up in a map of a Kubernetes object.
type Lookup struct {
	Key string
	// Value is the constant with which the code compares the entry, or "".
	Value string
}

// Lookups returns the keys that the given blocks look up in a field such as Data or Labels, sorted. It follows
// variables and parameters. For "for _, key := range required { if secret.Data[key] == nil {", it returns the
// elements of every list that the program passes as required.
func (p *Codebase) Lookups(blocks []uint64, field string) (all []Lookup) {
	add := func(entry, comparedWith ast.Expr) {
		index, is := ast.Unparen(entry).(*ast.IndexExpr)
		if !is || !slices.ContainsFunc(p.origins(index.X), func(e ast.Expr) bool { return readsField(e, field) }) {
			return
		}
		for _, origin := range p.origins(index.Index) {
			if key := p.constant(origin); key != "" {
				all = append(all, Lookup{Key: key, Value: p.constant(comparedWith)})
			}
		}
	}
	for _, id := range blocks {
		if n := p.byID[id]; n != nil {
			n.inspect(func(syntax ast.Node) {
				switch e := syntax.(type) {
				case *ast.IndexExpr:
					add(e, nil)
				case *ast.BinaryExpr:
					if e.Op == token.EQL || e.Op == token.NEQ {
						add(e.X, e.Y)
					}
				}
			})
		}
	}
	// A lookup with a value comes first, so that it is the one that stays.
	slices.SortFunc(all, func(a, b Lookup) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(b.Value, a.Value)) })
	return slices.CompactFunc(all, func(a, b Lookup) bool { return a.Key == b.Key })
}

// readsField reports whether an expression selects a field or calls its getter, such as GetLabels.
func readsField(e ast.Expr, field string) bool {
	name := source.ValueName(e)
	return name == field || name == "Get"+field
}

// origins returns an expression, and all expressions from which it or its elements may get their value.
func (p *Codebase) origins(start ast.Expr) []ast.Expr {
	all, followed := []ast.Expr{start}, map[types.Object]bool{}
	for i := 0; i < len(all); i++ {
		switch e := ast.Unparen(all[i]).(type) {
		case *ast.CompositeLit:
			all = append(all, e.Elts...)
		case *ast.SliceExpr:
			all = append(all, e.X)
		case *ast.CallExpr:
			if source.ValueName(e.Fun) == "append" {
				all = append(all, e.Args...)
			}
		case *ast.Ident, *ast.SelectorExpr:
			if variable := p.object(e); variable != nil && !followed[variable] {
				followed[variable] = true
				all = append(all, p.values.assigned[variable]...)
			}
		}
	}
	return all
}
