package coverage

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Triggers finds the kinds whose objects make a function run. It follows the function's callers up to a controller, the
// handler of a work queue, an event handler or a webhook.
type Triggers struct {
	program   *Codebase
	names     *kindNames
	hasSample func(kind string) bool
	functions []*triggered
	// reconciled holds the kind of each reconciler, by its type.
	reconciled map[types.Object]string
}

// A triggered is a declared function, together with its closures.
type triggered struct {
	*ast.FuncDecl
	pkg      *types.Package
	receiver types.Object
	callers  []*triggered
	// reconciles reports that a controller reaches the function, and isRoot that one starts there. setsUp reports that
	// the function constructs a controller.
	reconciles, isRoot, setsUp bool
}

// NewTriggers analyzes a program. isServed tells the kinds of the cluster, and hasSample those of the operator.
func NewTriggers(p *Codebase, isServed, hasSample func(kind string) bool) *Triggers {
	t := &Triggers{program: p, names: newKindNames(p, isServed), hasSample: hasSample, reconciled: map[types.Object]string{}}
	of := t.collect()
	t.link(of)
	for _, c := range p.controllers {
		if c.owner == nil { // it stands for the whole program
			continue
		}
		for _, n := range c.reach {
			if f := of[n]; f != nil && n.Owner == f.FuncDecl {
				f.reconciles, f.isRoot = true, f.isRoot || slices.Contains(c.roots, n)
			}
		}
		if root := of[c.roots[0]]; root != nil && reconcilesObjects(root.FuncDecl) {
			t.reconciled[c.owner] = cmp.Or(c.kindIn(p), cmp.Or(t.names.in(root.FuncDecl)...))
		}
	}
	return t
}

// collect sets t.functions, and returns the function of each block.
func (t *Triggers) collect() map[*node]*triggered {
	of := map[*node]*triggered{}
	for _, file := range t.program.files {
		for _, decl := range file.syntax.Decls {
			syntax, is := decl.(*ast.FuncDecl)
			if !is || t.program.object(syntax.Name) == nil {
				continue
			}
			f := &triggered{FuncDecl: syntax, pkg: t.program.object(syntax.Name).Pkg()}
			if syntax.Recv.NumFields() > 0 {
				f.receiver = t.program.object(syntax.Recv.List[0].Type)
			}
			for _, n := range file.nodes {
				if syntax.Pos() <= n.Start && n.Start < syntax.End() {
					of[n], f.setsUp = f, f.setsUp || len(n.builds) > 0
				}
			}
			t.functions = append(t.functions, f)
		}
	}
	return of
}

// link sets the callers. Only a library calls the methods of a predicate or a webhook, so the functions that construct the
// receiver take the place of their callers.
func (t *Triggers) link(of map[*node]*triggered) {
	for _, n := range t.program.nodes {
		for _, called := range n.calls {
			if from, to := of[n], of[called]; from != nil && to != nil && from != to {
				to.callers = append(to.callers, from)
			}
		}
	}
	constructors := map[types.Object][]*triggered{}
	for _, f := range t.functions {
		for _, literal := range source.Nodes[*ast.CompositeLit](f.FuncDecl) {
			if made := t.program.object(literal.Type); made != nil {
				constructors[made] = append(constructors[made], f)
			}
		}
	}
	for _, f := range t.functions {
		if len(f.callers) == 0 {
			f.callers = constructors[f.receiver]
		}
	}
}

// Kinds returns the kinds that lead to the functions at some positions. The nearest kind of every function precedes the second
// nearest of any. complete reports that each function has a kind.
func (t *Triggers) Kinds(functions []Position) (kinds []string, complete bool) {
	var byRank [][]string
	complete = true
	for _, at := range functions {
		var own []string
		for _, f := range t.functions {
			if t.program.position(f.Pos()).File == at.File && source.Spans(f.FuncDecl, at.Line) {
				own = t.kindsOf(f)
			}
		}
		complete = complete && len(own) > 0
		for rank, kind := range own {
			if rank == len(byRank) {
				byRank = append(byRank, nil)
			}
			byRank[rank] = append(byRank[rank], kind)
		}
	}
	return appendNew(nil, slices.Concat(byRank...)...), complete
}

// kindsOf searches the callers of a function, the nearest first.
func (t *Triggers) kindsOf(target *triggered) []string {
	// A call of an interface seems to reach every method of that shape. Code that imports the target is the likelier caller.
	var importing, others, onTheWay []string
	// below holds the kind that the last function on the way has named first, for each function that has been queued.
	below := map[*triggered]string{target: ""}
	for queue := []*triggered{target}; len(queue) > 0; queue = queue[1:] {
		f := queue[0]
		named := t.watched(t.names.in(f.FuncDecl))
		first := cmp.Or(cmp.Or(named...), below[f])
		kinds, isEntry := t.entryKinds(f, first)
		if !isEntry && !target.reconciles && below[f] == "" && f.isTask(named) {
			kinds = append(kinds, named...)
		}
		if !isEntry || f == target {
			onTheWay = append(onTheWay, named...)
		}
		if dependsOnPackage(f.pkg, target.pkg, map[*types.Package]bool{}) {
			importing = appendNew(importing, kinds...)
		} else {
			others = appendNew(others, kinds...)
		}
		for _, caller := range f.callers {
			if _, seen := below[caller]; !seen && !isEntry {
				below[caller], queue = first, append(queue, caller)
			}
		}
	}
	if len(importing) == 0 {
		importing = others
	}
	// Of the controllers that share a generic step, the one whose kind is named on the way comes first.
	named := slices.DeleteFunc(slices.Clone(importing), func(kind string) bool { return !slices.Contains(onTheWay, kind) })
	return appendNew(named, importing...)
}

// maxTaskKinds is the number of kinds above which a function is taken to set up the whole program.
const maxTaskKinds = 4

// isTask reports whether a function outside all controllers is about the kinds that it names, as a periodic clean-up is.
func (f *triggered) isTask(named []string) bool {
	return !f.setsUp && f.Name.Name != "main" && len(named) <= maxTaskKinds
}

// entryKinds returns the kinds for whose objects a library calls a function. isEntry reports that its callers add nothing.
// first is the kind that the function, or else a function below it, names first.
func (t *Triggers) entryKinds(f *triggered, first string) (kinds []string, isEntry bool) {
	switch own := t.reconciled[f.receiver]; {
	case f.isRoot:
		kinds = appendNew(nil, cmp.Or(own, first))
	case f.reconciles:
	case own != "":
		kinds = []string{own}
	default:
		if kinds = reconciledKinds(f.FuncDecl); len(kinds) == 0 {
			return t.watched(t.names.asserted(f.FuncDecl)), false
		}
	}
	return kinds, len(kinds) > 0
}

// watched drops the kinds that the operator only writes or looks up, such as the Deployments that it makes.
func (t *Triggers) watched(kinds []string) []string {
	return slices.DeleteFunc(kinds, func(kind string) bool { return !t.names.listed[kind] && !t.hasSample(kind) })
}

func dependsOnPackage(from, to *types.Package, seen map[*types.Package]bool) bool {
	seen[from] = true
	return from == to || slices.ContainsFunc(from.Imports(), func(next *types.Package) bool { return !seen[next] && dependsOnPackage(next, to, seen) })
}
