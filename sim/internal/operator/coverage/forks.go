package coverage

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"slices"
)

// A Fork is a place at which a run has left a way to a target.
type Fork struct {
	// Next is the ID of the block on that way which the run has not entered. Distance counts the branches and calls up to the target.
	Next     uint64
	Distance int
	// NeedsError reports that the block handles an error, or a failed type assertion.
	NeedsError bool

	target *TargetLine
	// guard is zero if the block begins a function that was referred to, but not called.
	guard guard
}

// EntryOf returns the target for the first block of one of a program's functions.
func EntryOf(p *Codebase, f *Callable) *TargetLine { return p.targetOf(f.nodes[0], p.callers()) }

// IsReconcileCode reports whether a controller can reach the target.
func (t *TargetLine) IsReconcileCode() bool { return t.block.reachable }

// Forks returns the forks of a run, the nearest first. There are none if the run has executed the target.
func (t *TargetLine) Forks(ran BlockSet) (all []Fork) {
	if ran[t.block.id] {
		return nil
	}
	for id, w := range t.ways {
		if !ran[id] || ran[w.next.id] {
			continue
		}
		f := Fork{Next: w.next.id, Distance: w.length, target: t}
		if w.next.parent != nil {
			g, isOrdinary := guardOf(w.next, ran)
			handlesError := g.at != nil && !isOrdinary
			f.guard = g
			f.NeedsError = handlesError || g.handlesWrongType(t.program)
		}
		all = append(all, f)
	}
	slices.SortFunc(all, func(a, b Fork) int { return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.Next, b.Next)) })
	return slices.Compact(all)
}

// handlesWrongType reports whether the guard is "if !ok" after a type assertion, and was never true.
func (g guard) handlesWrongType(p *Codebase) bool {
	branch, is := g.at.(*ast.IfStmt)
	if !is || g.outcome != NeverTrue {
		return false
	}
	negation, is := branch.Cond.(*ast.UnaryExpr)
	if !is {
		return false
	}
	ok, is := p.object(negation.X).(*types.Var)
	if is {
		_, is = p.valueOf(ok, negation.Pos()).(*ast.TypeAssertExpr)
	}
	return is
}

// Position returns where the block Next begins.
func (f Fork) Position() Position {
	return f.target.program.position(f.target.program.byID[f.Next].Start)
}

// Blocker returns the fork's condition, or nil if it has none. misses may explain why the condition did not hold.
func (f Fork) Blocker(misses []Miss) *Blocker {
	b := f.target.program.blockerAt(f.guard)
	if b != nil {
		b.Needs = f.target.program.needs(f.guard, misses)
	}
	return b
}

// Clues returns what the fork's condition reads. The later conditions on the way get lower weights, because one case may
// satisfy several.
func (f Fork) Clues() *Clues {
	t := f.target
	s, next := newSlicer(t.program), t.program.byID[f.Next]
	s.followGuard(f.guard, 1)
	s.followFunction(next.entry())
	for n := next; n != nil; n = t.ways[n.id].next {
		switch _, isLiteral := n.Owner.(*ast.FuncLit); {
		case n.parent == nil || isLiteral:
			s.followFunction(n)
		case n.Owner != nil:
			s.followGuard(guard{at: n.Owner, in: n.parent}, throughValue)
		case n.entry() == t.block.entry(): // the statement before may return early
			s.followGuard(guard{at: n.parent.last(), in: n.parent}, throughControl*throughValue)
		}
	}
	return &s.Clues
}

// MainFolders returns the folders of the programs whose main function leads to the target. hasCaller reports whether anything
// refers to the target's function.
func (t *TargetLine) MainFolders() (folders []string, hasCaller bool) {
	for id := range t.ways {
		n := t.program.byID[id]
		hasCaller = hasCaller || n.entry() != t.block.entry()
		if f, is := n.Owner.(*ast.FuncDecl); is && f.Recv == nil && f.Name.Name == "main" {
			folders = append(folders, path.Dir(n.file.Path))
		}
	}
	slices.Sort(folders)
	return folders, hasCaller
}
