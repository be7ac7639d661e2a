package replies

import (
	"cmp"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A usage is what the operator's code does with a field of a reply.
type usage struct {
	read bool
	// texts are the constants that the code compares the field with, and wanted is the one that it asks for, or "".
	texts  []comparison
	wanted string
	// operands are the other values that the code compares the field with, or looks for in it.
	operands []ast.Expr
}

// usages returns a function that gives the usage of a field, by its name. That function reads the functions near a
// request first, and then the rest of their packages. The field "" stands for the whole reply.
func (s *Proposer) usages(near []site) func(field string) usage {
	var dirs []string
	var around []site
	for _, f := range near {
		if dir := filepath.Dir(f.file.Path); !slices.Contains(dirs, dir) {
			dirs, around = append(dirs, dir), append(around, functions(s.packageIn(dir)...)...)
		}
	}
	readers := map[string][]site{}
	for _, f := range around {
		for _, selector := range source.Nodes[*ast.SelectorExpr](f.Body) {
			if name := selector.Sel.Name; !slices.Contains(readers[name], f) {
				readers[name] = append(readers[name], f)
			}
		}
	}
	near, known := s.withCallees(near), map[string]usage{"": {read: true}}
	return func(field string) usage {
		u, asked := known[field]
		if asked {
			return u
		}
		for _, sites := range [][]site{near, readers[field]} {
			texts := comparisons(s, sites, func(name string) bool { return name == field })[field]
			wanted, _ := preferred(texts)
			u.texts, u.wanted = append(u.texts, texts...), cmp.Or(u.wanted, wanted)
		}
		u.read, u.operands = len(readers[field]) > 0, s.operands(readers[field], field)
		known[field] = u
		return u
	}
}

// operands returns the values other than texts that functions compare a field with, or that they look for in it.
func (s *Proposer) operands(sites []site, field string) (all []ast.Expr) {
	for _, f := range sites {
		tests(f, func(test ast.Expr, _ bool) {
			var pair []ast.Expr
			switch test := test.(type) {
			case *ast.BinaryExpr:
				if test.Op.Precedence() == token.EQL.Precedence() {
					pair = []ast.Expr{test.X, test.Y}
				}
			case *ast.CallExpr:
				if source.Name(test.Fun) == "Contains" && len(test.Args) == 2 {
					pair = test.Args
				}
			}
			for i, side := range pair {
				if other := pair[1-i]; subjectOf(f, side) == field && s.text(f.file, other) == "" {
					all = append(all, other)
				}
			}
		})
	}
	return all
}
