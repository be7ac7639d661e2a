package coverage

import (
	"go/ast"
	"go/types"
	"slices"
)

// IsUnused reports whether only its own methods name the type of one of a target's controllers. No program can then start that
// controller, although a test may.
func (o ReachingController) IsUnused(t *TargetLine) bool {
	owner := o.controller.owner
	if _, isType := owner.(*types.TypeName); !isType {
		return false
	}
	var methods []*ast.FuncDecl
	for _, n := range t.program.nodes {
		if f, is := n.Owner.(*ast.FuncDecl); is && f.Recv.NumFields() > 0 && t.program.object(f.Recv.List[0].Type) == owner {
			methods = append(methods, f)
		}
	}
	for name, used := range t.program.info.Uses {
		if used == owner && !slices.ContainsFunc(methods, func(f *ast.FuncDecl) bool { return f.Pos() <= name.Pos() && name.Pos() < f.End() }) {
			return false
		}
	}
	return true
}
