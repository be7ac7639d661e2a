package coverage

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A SourceFile is a Go file of the operator.
type SourceFile struct {
	// Name is the path with which the file was instrumented, and Path the one that a Measurement shows.
	Name, Path string
	// AbsolutePath, if set, lets Load share the syntax tree with the other stages that read the file.
	AbsolutePath string
	// Package is the import path of the file's package.
	Package string
	Text    []byte
}

// A Codebase is the source code of an operator, divided into blocks.
type Codebase struct {
	// Unparsed are the files that the rest of the Codebase lacks.
	Unparsed UnparsedFiles

	// paths holds the SourceFile.Path of each file, by its path in the index.
	paths map[string]string
	files []*file
	nodes []*node
	byID  map[uint64]*node
	// entries holds the first block of each function, by its *ast.FuncLit or *types.Func.
	entries     map[any]*node
	controllers []*controller
	info        types.Info
	values      values
	// functions is the result of DeclaredFunctions, or nil.
	functions []*Callable
}

type file struct {
	SourceFile
	syntax *ast.File
	nodes  []*node
}

// A node is a block with its edges.
type node struct {
	source.Block
	id       uint64
	file     *file
	parent   *node
	children []*node
	// calls are the first blocks of the functions that the block calls or refers to.
	calls []*node
	// builds are the first blocks of the controllers whose types the block instantiates.
	builds []*node
	// reachable reports that a controller can reach the block.
	reachable bool
}

// Load analyzes the files of an operator's programs. It reads no other code: whatever a dependency declares
// has an unknown type. A file that does not parse is only listed in Unparsed.
func Load(sources []SourceFile) *Codebase {
	p := &Codebase{
		paths: map[string]string{}, byID: map[uint64]*node{}, entries: map[any]*node{},
		info: types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
	}
	sources = slices.SortedStableFunc(slices.Values(sources), func(a, b SourceFile) int { return cmp.Compare(a.Path, b.Path) })
	packages := checker{program: p, syntax: map[string][]*ast.File{}, checked: map[string]*types.Package{}}
	for _, s := range slices.CompactFunc(sources, func(a, b SourceFile) bool { return a.Path == b.Path }) {
		parsed := source.Parse(cmp.Or(s.AbsolutePath, s.Path), s.Text)
		if parsed.Err != nil {
			p.Unparsed.add(s.Path, parsed.Err)
			continue
		}
		p.paths[parsed.Path] = s.Path
		syntax := parsed.File
		if ast.IsGenerated(syntax) {
			syntax = withoutBodies(syntax)
		} else {
			p.files = append(p.files, &file{SourceFile: s, syntax: syntax})
		}
		packages.syntax[s.Package] = append(packages.syntax[s.Package], syntax)
	}
	for _, f := range p.files {
		_, _ = packages.Import(f.Package) // it fails only for the packages of dependencies
	}
	for _, f := range p.files {
		p.split(f)
	}
	p.values = collectValues(p)
	p.findControllers(p.link())
	return p
}

// withoutBodies returns a copy of a file whose functions have no bodies, which makes it cheap to type-check.
func withoutBodies(syntax *ast.File) *ast.File {
	copied := *syntax
	copied.Decls = slices.Clone(syntax.Decls)
	for i, decl := range copied.Decls {
		if f, is := decl.(*ast.FuncDecl); is {
			copied.Decls[i] = &ast.FuncDecl{Recv: f.Recv, Name: f.Name, Type: f.Type}
		}
	}
	return &copied
}

// A checker resolves the identifiers of the program's own packages.
type checker struct {
	program *Codebase
	syntax  map[string][]*ast.File
	checked map[string]*types.Package
}

var errDependency = errors.New("the package belongs to a dependency")

// Import implements types.Importer.
func (c checker) Import(name string) (*types.Package, error) {
	if _, begun := c.checked[name]; !begun && c.syntax[name] != nil {
		c.checked[name] = nil // ends an import cycle
		config := types.Config{Importer: c, Error: func(error) {}}
		c.checked[name], _ = config.Check(name, source.Positions, c.syntax[name], &c.program.info) // every use of a dependency is an error
	}
	if c.checked[name] == nil {
		return nil, errDependency
	}
	return c.checked[name], nil
}

// split adds the blocks of a file.
func (p *Codebase) split(f *file) {
	first := source.FirstBlockID(f.Name, f.Text)
	for i, b := range source.SplitBlocks(source.Positions, f.syntax, f.Text) {
		n := &node{Block: b, id: first + uint64(i), file: f}
		if b.Parent != source.NoBlock {
			n.parent = f.nodes[b.Parent]
			n.parent.children = append(n.parent.children, n)
		}
		switch owner := b.Owner.(type) {
		case *ast.FuncLit:
			p.entries[owner] = n
		case *ast.FuncDecl:
			if function := p.info.Defs[owner.Name]; function != nil {
				p.entries[function] = n
			}
		}
		f.nodes = append(f.nodes, n)
		p.nodes = append(p.nodes, n)
		p.byID[n.id] = n
	}
}

// inspect calls visit for each syntax node of the block, without those of nested blocks.
func (n *node) inspect(visit func(ast.Node)) {
	for _, s := range n.Statements {
		if _, bare := s.(*ast.BlockStmt); !bare {
			source.InspectBlocks(s, visit)
		}
	}
}

// last returns the block's last statement without its label, or nil.
func (n *node) last() ast.Stmt {
	if len(n.Statements) == 0 {
		return nil
	}
	last := n.Statements[len(n.Statements)-1]
	if labeled, is := last.(*ast.LabeledStmt); is {
		return labeled.Stmt
	}
	return last
}

// object returns the variable, field, function or type that an identifier or a selector names, or nil.
func (p *Codebase) object(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return p.object(e.Sel)
	case *ast.IndexExpr:
		return p.object(e.X)
	case *ast.IndexListExpr:
		return p.object(e.X)
	case *ast.StarExpr:
		return p.object(e.X)
	case *ast.Ident:
		switch found := p.info.ObjectOf(e).(type) {
		case *types.Func:
			return found.Origin()
		case *types.Var:
			return found.Origin()
		default:
			return found
		}
	}
	return nil
}

func (p *Codebase) position(at token.Pos) Position {
	return Position{File: p.paths[source.PathOf(at)], Line: source.Line(at)}
}

// Reached returns how many of the statements that controllers can reach are in the given blocks.
func (p *Codebase) Reached(blocks []uint64) (statements int) {
	for _, id := range blocks {
		if n := p.byID[id]; n != nil && n.reachable {
			statements += len(n.Statements)
		}
	}
	return statements
}

// Blockers returns the blockers of the Measurement for one run.
func (p *Codebase) Blockers(blocks []uint64, misses []Miss) []Blocker {
	ran := BlockSet{}
	ran.Add(blocks)
	return p.blockers(ran, misses)
}

// Executed reports whether a line is in one of the blocks.
func (p *Codebase) Executed(blocks []uint64, at Position) bool {
	return slices.ContainsFunc(blocks, func(id uint64) bool {
		n := p.byID[id]
		return n != nil && n.file.Path == at.File && source.Line(n.Start) <= at.Line && at.Line <= source.Line(n.End)
	})
}

// Report returns the coverage of the blocks that ran, without Kinds. misses explain the blockers.
func (p *Codebase) Report(ran BlockSet, misses []Miss) *Measurement {
	r := &Measurement{Controllers: []Controller{}, Kinds: []KindProgress{}, Blockers: p.blockers(ran, misses)}
	for _, c := range p.controllers {
		counted := Controller{Name: c.name, Position: p.position(c.roots[0].Start)}
		started := c.started(ran)
		for _, n := range c.reach {
			counted.add(len(n.Statements), started && ran[n.id])
		}
		r.Controllers = append(r.Controllers, counted)
	}
	for _, f := range p.files {
		counted := p.count(f, ran)
		r.Statements, r.Covered = r.Statements+counted.Statements, r.Covered+counted.Covered
		r.Files = append(r.Files, counted)
	}
	return r
}

func (p *Codebase) count(f *file, ran BlockSet) CoveredFile {
	counted := CoveredFile{Path: f.Path, ImportPath: f.Package + "/" + path.Base(f.Path), Text: f.Text}
	for _, n := range slices.SortedStableFunc(slices.Values(f.nodes), func(a, b *node) int { return cmp.Compare(a.Start, b.Start) }) {
		start, end := source.Positions.PositionFor(n.Start, false), source.Positions.PositionFor(n.End, false)
		counted.Blocks = append(counted.Blocks, CoveredBlock{
			StartLine: start.Line, StartColumn: start.Column, EndLine: end.Line, EndColumn: end.Column,
			Statements: len(n.Statements), Reachable: n.reachable, Covered: ran[n.id],
		})
		if n.reachable {
			counted.add(len(n.Statements), ran[n.id])
		}
	}
	return counted
}
