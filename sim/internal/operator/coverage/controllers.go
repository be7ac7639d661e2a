package coverage

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A controller is the reconcile code of one type, or of one function without a receiver.
type controller struct {
	name  string
	owner types.Object // that type or function
	roots []*node
	reach []*node
}

// started reports whether the controller ran. Code that it shares with others may have run without it.
func (c *controller) started(ran BlockSet) bool {
	return slices.ContainsFunc(c.roots, func(n *node) bool { return ran[n.id] })
}

// Narrow drops the controllers that never ran, unless none did.
func (p *Codebase) Narrow(ran BlockSet) {
	started := slices.DeleteFunc(slices.Clone(p.controllers), func(c *controller) bool { return !c.started(ran) })
	if len(started) == 0 {
		return
	}
	for _, n := range p.nodes {
		n.reachable = false
	}
	p.controllers = started
	for _, c := range started {
		markReachable(c.reach)
	}
}

// findControllers finds the functions that reconcile, and marks the blocks that they can reach.
func (p *Codebase) findControllers(l *linker) {
	for _, isRoot := range []func(*ast.FuncDecl) bool{reconcilesRequests, drainsQueue, reconcilesObjects} {
		for _, n := range p.nodes {
			// A function that an earlier sort of controller reaches is one of its steps.
			if f, is := n.Owner.(*ast.FuncDecl); is && !n.reachable && isRoot(f) {
				p.addRoot(l, f, n)
			}
		}
		for _, c := range p.controllers {
			c.reach = reachFrom(c.roots)
			markReachable(c.reach)
		}
	}
	if len(p.controllers) == 0 && len(p.nodes) > 0 {
		p.controllers = []*controller{{name: WholeProgram, roots: p.nodes, reach: p.nodes}}
		markReachable(p.nodes)
		return
	}
	p.qualifyNames()
	p.linkConstructors()
}

func markReachable(nodes []*node) {
	for _, n := range nodes {
		n.reachable = true
	}
}

// reconcilesObjects reports whether f is a method Reconcile that returns a Result and an error.
func reconcilesObjects(f *ast.FuncDecl) bool {
	results := f.Type.Results
	return f.Name.Name == "Reconcile" && f.Recv != nil && results != nil && len(results.List) == 2 && source.TypeName(results.List[0].Type) == "Result"
}

// reconcilesRequests reports whether f implements controller-runtime's Reconciler.
func reconcilesRequests(f *ast.FuncDecl) bool {
	params := f.Type.Params.List
	return reconcilesObjects(f) && len(params) > 0 && len(params) <= 2 && strings.HasSuffix(source.TypeName(params[len(params)-1].Type), "Request")
}

// drainsQueue reports whether f takes keys from a work queue: it has "key, shutdown := q.Get()" and "q.Done(key)".
func drainsQueue(f *ast.FuncDecl) bool {
	var gets, finishes bool
	ast.Inspect(f.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			call, is := n.Rhs[0].(*ast.CallExpr)
			gets = gets || is && len(n.Lhs) == 2 && len(call.Args) == 0 && source.TypeName(call.Fun) == "Get"
		case *ast.CallExpr:
			finishes = finishes || len(n.Args) == 1 && source.TypeName(n.Fun) == "Done"
		}
		return true
	})
	return gets && finishes
}

// addRoot adds a function, whose first block is n, to the controller of its receiver.
func (p *Codebase) addRoot(l *linker, f *ast.FuncDecl, n *node) {
	function, is := p.object(f.Name).(*types.Func)
	if !is {
		return
	}
	var owner types.Object = function
	if f.Recv != nil && len(f.Recv.List) > 0 {
		owner = cmp.Or(p.object(f.Recv.List[0].Type), owner)
	}
	i := slices.IndexFunc(p.controllers, func(c *controller) bool { return c.owner == owner })
	if i < 0 {
		i, p.controllers = len(p.controllers), append(p.controllers, &controller{name: owner.Name(), owner: owner})
	}
	c := p.controllers[i]
	c.roots = append(c.roots, n)
	for param := range function.Signature().Params().Variables() { // a worker may get its handler as an argument
		c.roots = append(c.roots, l.resolve(param)...)
	}
}

func reachFrom(roots []*node) (all []*node) {
	seen := map[*node]bool{}
	for pending := slices.Clone(roots); len(pending) > 0; {
		n := pending[len(pending)-1]
		pending = pending[:len(pending)-1]
		if !seen[n] {
			seen[n], all = true, append(all, n)
			pending = append(append(pending, n.children...), n.calls...)
		}
	}
	return all
}

// qualifyNames adds the package to the names that several controllers have, or that say nothing without it.
func (p *Codebase) qualifyNames() {
	uses := map[string]int{"Reconciler": 1, "reconciler": 1, "Controller": 1, "controller": 1}
	for _, c := range p.controllers {
		uses[c.name]++
	}
	for _, c := range p.controllers {
		if uses[c.name] > 1 {
			c.name = c.owner.Pkg().Name() + "." + c.name
		}
	}
	slices.SortStableFunc(p.controllers, func(a, b *controller) int { return cmp.Compare(a.name, b.name) })
}

// linkConstructors finds the blocks that instantiate a controller's type. A condition around such a block, as
// for a flag, guards the whole controller.
func (p *Codebase) linkConstructors() {
	roots := map[types.Object][]*node{}
	for _, c := range p.controllers {
		roots[c.owner] = c.roots
	}
	for _, n := range p.nodes {
		n.inspect(func(syntax ast.Node) {
			if literal, is := syntax.(*ast.CompositeLit); is {
				n.builds = append(n.builds, roots[p.object(literal.Type)]...)
			}
		})
	}
}
