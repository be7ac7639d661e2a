package coverage

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A RevisionDelta says in what a program differs from another revision of itself. Its paths are those of a Measurement.
type RevisionDelta struct {
	// Touches reports whether one of the lines first to last of a Go file is in this revision only.
	Touches func(path string, first, last int) bool
	// Data lists the changed files that are not Go code, such as templates.
	Data  []string
	Other *Codebase
}

// A Callable is a declared function, or a package-level variable that holds function literals.
type Callable struct {
	// Name is spelled the way that stack traces print it, and Package is an import path.
	Name, Package string
	Position

	syntax ast.Node
	nodes  []*node
}

// Entered reports whether a run has executed any of the function's blocks.
func (f *Callable) Entered(ran BlockSet) bool {
	return slices.ContainsFunc(f.nodes, func(n *node) bool { return ran[n.id] })
}

// A PatchedBlock is a block that a patch affects.
type PatchedBlock struct {
	*TargetLine
	ID uint64
	// Lines are the block's changed lines in ascending order. A line that two blocks share belongs to the first.
	Lines []int
	// Through names the changed constants, variables, fields and files that the block reads on unchanged lines.
	Through []string
}

// DeclaredFunctions returns the program's functions in the order of the source.
func (p *Codebase) DeclaredFunctions() []*Callable {
	if p.functions != nil {
		return p.functions
	}
	for _, f := range p.files {
		add := func(name string, syntax ast.Node) {
			function := &Callable{Name: name, Package: f.Package, Position: p.position(syntax.Pos()), syntax: syntax}
			for _, n := range f.nodes {
				if syntax.Pos() <= n.Start && n.Start < syntax.End() {
					function.nodes = append(function.nodes, n)
				}
			}
			if len(function.nodes) > 0 {
				p.functions = append(p.functions, function)
			}
		}
		for _, decl := range f.syntax.Decls {
			if function, is := decl.(*ast.FuncDecl); is {
				add(source.FunctionName(function), function)
			}
			for _, spec := range source.Specs[*ast.ValueSpec](decl, token.VAR) {
				add(spec.Names[0].Name, spec)
			}
		}
	}
	return p.functions
}

// Counterpart returns the program's version of another revision's function, or nil. The function may have moved within its
// package, unless it is an init function, of which a package can have several.
func (p *Codebase) Counterpart(of *Callable) *Callable {
	for _, f := range p.DeclaredFunctions() {
		isOtherInit := f.Name == "init" && f.File != of.File
		if f.Name == of.Name && f.Package == of.Package && !isOtherInit {
			return f
		}
	}
	return nil
}

// Edits returns the blocks that a patch affects, by function. mapped holds the files whose changes have led to a block.
func (p *Codebase) Edits(patch RevisionDelta) (edits map[*Callable][]PatchedBlock, mapped map[string]bool) {
	m := &mapper{program: p, RevisionDelta: patch, mapped: map[string]bool{}, origins: map[types.Object][]origin{}}
	m.findChangedDeclarations()
	edits = map[*Callable][]PatchedBlock{}
	callers := p.callers()
	for _, f := range p.DeclaredFunctions() {
		for _, e := range m.editsOf(f) {
			e.TargetLine = p.targetOf(p.byID[e.ID], callers)
			edits[f] = append(edits[f], e)
		}
	}
	return edits, m.mapped
}

// A mapper maps one patch to the blocks of one revision.
type mapper struct {
	RevisionDelta
	program *Codebase
	mapped  map[string]bool
	// origins holds the changes on which the value of a constant, a package-level variable or a field depends.
	origins map[types.Object][]origin
}

func (m *mapper) editsOf(f *Callable) (all []PatchedBlock) {
	isEdited := m.touches(f.File, f.syntax)
	if isEdited {
		m.mapped[f.File] = true
		other := m.Other.Counterpart(f)
		isEdited = other == nil || other.text() != f.text() // otherwise it has only moved
	}
	taken := map[int]bool{}
	for _, n := range f.nodes {
		e := m.editOf(n, isEdited)
		if len(e.Lines) == 0 {
			continue
		}
		e.Lines = slices.DeleteFunc(e.Lines, func(line int) bool { return taken[line] })
		for _, line := range e.Lines {
			taken[line] = true
		}
		all = append(all, e)
	}
	if isEdited && len(all) == 0 { // only the signature or a brace has changed
		return []PatchedBlock{{ID: f.nodes[0].id, Lines: []int{f.Line}}}
	}
	return all
}

// editOf returns the lines of a block that have changed, or that read something that has.
func (m *mapper) editOf(n *node, isEdited bool) PatchedBlock {
	e := PatchedBlock{ID: n.id}
	n.inspect(func(syntax ast.Node) {
		origins := m.originsOf(syntax)
		for _, o := range origins {
			m.mapped[o.file] = true
		}
		if !isEdited && len(origins) == 0 {
			return
		}
		line := source.Line(syntax.Pos())
		_, isLiteral := syntax.(*ast.BasicLit) // a raw string may have several lines
		isLineEdited := isEdited && m.Touches(n.file.Path, line, line)
		isLiteralEdited := isEdited && isLiteral && m.touches(n.file.Path, syntax)
		if isLineEdited || isLiteralEdited {
			e.Lines = append(e.Lines, line)
			return
		}
		for _, o := range origins {
			e.Lines, e.Through = append(e.Lines, line), append(e.Through, o.name)
		}
	})
	slices.Sort(e.Lines)
	e.Lines = slices.Compact(e.Lines)
	return e
}

func (m *mapper) touches(path string, n ast.Node) bool {
	return m.Touches(path, source.Line(n.Pos()), source.Line(n.End()))
}

func (f *Callable) text() string { return f.nodes[0].file.textOf(f.syntax) }

func (f *file) textOf(n ast.Node) string {
	return string(f.Text[n.Pos()-f.syntax.FileStart : n.End()-f.syntax.FileStart])
}
