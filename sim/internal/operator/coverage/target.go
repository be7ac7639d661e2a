package coverage

import (
	"go/ast"
	"slices"
)

// A TargetLine is a line of the program that a search wants to reach.
type TargetLine struct {
	program *Codebase
	block   *node
	// ways holds each block from which the target can be reached, by its ID.
	ways map[uint64]way
}

// A way is the shortest path from a block to a target.
type way struct {
	length int
	next   *node
}

// HasFile reports whether the program is built from a file.
func (p *Codebase) HasFile(path string) bool {
	return slices.ContainsFunc(p.files, func(f *file) bool { return f.Path == path })
}

// Target returns the target for a line, or nil if no statement is there.
func (p *Codebase) Target(at Position) *TargetLine {
	var innermost *node
	for _, n := range p.nodes {
		if n.file.Path != at.File {
			continue
		}
		if first, last := p.linesOf(n); first <= at.Line && at.Line <= last && (innermost == nil || n.Start > innermost.Start) {
			innermost = n
		}
	}
	if innermost == nil {
		return nil
	}
	return p.targetOf(innermost, p.callers())
}

// linesOf returns the first and the last line of a block's statements, or 0 and -1 if it has none.
func (p *Codebase) linesOf(n *node) (first, last int) {
	if len(n.Statements) == 0 {
		return 0, -1
	}
	return p.position(n.Statements[0].Pos()).Line, p.position(n.End).Line
}

// callers returns the blocks that lead to the first block of each function.
func (p *Codebase) callers() map[*node][]*node {
	callers := map[*node][]*node{}
	for _, n := range p.nodes {
		for _, called := range slices.Concat(n.calls, n.builds) {
			callers[called] = append(callers[called], n)
		}
	}
	return callers
}

func (p *Codebase) targetOf(block *node, callers map[*node][]*node) *TargetLine {
	t := &TargetLine{program: p, block: block}
	t.ways = map[uint64]way{t.block.id: {}}
	for queue := []*node{t.block}; len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		before := callers[n]
		if n.parent != nil {
			before = []*node{n.parent}
		}
		for _, from := range before {
			if _, known := t.ways[from.id]; !known {
				t.ways[from.id], queue = way{t.ways[n.id].length + 1, n}, append(queue, from)
			}
		}
	}
	return t
}

// nearest returns the block of a run from which the way to the target is shortest, or nil.
func (t *TargetLine) nearest(blocks []uint64) (best *node) {
	for _, id := range blocks {
		if w, leads := t.ways[id]; leads && (best == nil || w.length < t.ways[best.id].length) {
			best = t.program.byID[id]
		}
	}
	return best
}

// Distance returns how many branches and calls lie between the blocks of a run and the target: 0 if the run
// executed it. ok is false if no block of the run leads there.
func (t *TargetLine) Distance(blocks []uint64) (distance int, ok bool) {
	n := t.nearest(blocks)
	if n == nil {
		return 0, false
	}
	return t.ways[n.id].length, true
}

// Blocker returns the condition at which a run left the way to the target. It is nil if the run executed the
// target, or if no condition decides.
func (t *TargetLine) Blocker(blocks []uint64) *Blocker {
	n := t.nearest(blocks)
	if n == nil || n == t.block || t.ways[n.id].next.parent != n {
		return nil
	}
	ran := BlockSet{}
	ran.Add(blocks)
	g, _ := guardOf(t.ways[n.id].next, ran) // the handler of an error counts too
	return t.program.blockerAt(g)
}

// ReturnBlocker returns the condition that kept a run from the first return statement after the target that it did
// not execute, or nil. It explains why an error was built, but not returned.
func (t *TargetLine) ReturnBlocker(blocks []uint64) *Blocker {
	ran := BlockSet{}
	ran.Add(blocks)
	var first *node
	for _, n := range t.block.file.nodes {
		_, returns := n.last().(*ast.ReturnStmt)
		if returns && !ran[n.id] && n.parent != nil && ran[n.parent.id] && n.Start > t.block.Start && n.entry() == t.block.entry() && (first == nil || n.Start < first.Start) {
			first = n
		}
	}
	if first == nil {
		return nil
	}
	g, _ := guardOf(first, ran)
	return t.program.blockerAt(g)
}

// BlockingFields returns the paths of the fields on which a blocker depends. b may be nil.
func BlockingFields(b *Blocker) (paths []string) {
	if b == nil {
		return nil
	}
	for _, need := range b.Needs {
		if need.Type == NeedsField {
			paths = append(paths, need.Name)
		}
	}
	return paths
}

// entry returns the first block of the declaration that n belongs to.
func (n *node) entry() *node {
	for n.parent != nil {
		n = n.parent
	}
	return n
}

// blockerAt describes a guard, without its weight. It returns nil for the zero guard.
func (p *Codebase) blockerAt(g guard) *Blocker {
	if g.at == nil {
		return nil
	}
	at := p.position(g.at.Pos())
	return &Blocker{Position: at, Source: lineOf(g.in.file.Text, at.Line), Outcome: g.outcome, Needs: p.needs(g, nil)}
}
