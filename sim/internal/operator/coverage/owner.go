package coverage

import (
	"go/ast"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A ReachingController is a controller that can reach a TargetLine.
type ReachingController struct {
	// Name is that of the Controller.
	Name string
	// Kind is the kind that it reconciles, or "" unless its code states exactly one.
	Kind string

	controller *controller
}

// Owners returns the controllers that can reach the target. It returns none if other code, such as a webhook, can
// reach the target too.
func (t *TargetLine) Owners() (all []ReachingController) {
	if t.isReachedFromOutside() {
		return nil
	}
	for _, c := range t.program.controllers {
		if c.owner != nil && slices.Contains(c.reach, t.block) {
			all = append(all, ReachingController{c.name, c.kindIn(t.program), c})
		}
	}
	return all
}

// isReachedFromOutside reports whether some way to the target does not lead through a controller.
func (t *TargetLine) isReachedFromOutside() bool {
	callers, seen := t.program.callers(), map[*node]bool{}
	for _, c := range t.program.controllers {
		for _, root := range c.roots {
			seen[root] = true
		}
	}
	for pending := []*node{t.block}; len(pending) > 0; pending = pending[1:] {
		switch n := pending[0]; {
		case seen[n]:
		case !n.reachable:
			return true
		case n.parent != nil:
			seen[n], pending = true, append(pending, n.parent)
		default:
			seen[n], pending = true, append(pending, callers[n]...)
		}
	}
	return false
}

// Ran reports whether the controller has reconciled anything in a run with the given blocks.
func (o ReachingController) Ran(blocks []uint64) bool {
	return slices.ContainsFunc(o.controller.roots, func(n *node) bool { return slices.Contains(blocks, n.id) })
}

// kindIn returns the kind in the calls For(&v1.Kind{}) by which the methods of a controller set it up, if that is one.
func (c *controller) kindIn(p *Codebase) string {
	var kinds []string
	for _, f := range p.files {
		for _, decl := range f.syntax.Decls {
			if method, is := decl.(*ast.FuncDecl); is && method.Recv != nil && len(method.Recv.List) > 0 && p.object(method.Recv.List[0].Type) == c.owner {
				kinds = append(kinds, reconciledKinds(method)...)
			}
		}
	}
	if kinds = slices.Compact(kinds); len(kinds) != 1 {
		return ""
	}
	return kinds[0]
}

func reconciledKinds(setup *ast.FuncDecl) (all []string) {
	for _, call := range source.Nodes[*ast.CallExpr](setup) {
		if source.TypeName(call.Fun) != "For" || len(call.Args) == 0 {
			continue
		}
		if literals := source.Nodes[*ast.CompositeLit](call.Args[0]); len(literals) > 0 {
			all = append(all, source.TypeName(literals[0].Type))
		}
	}
	return all
}
