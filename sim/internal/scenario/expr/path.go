package expr

import (
	"slices"
	"strconv"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/parser"
)

// A path is a chain of field selections in an expression, such as
// widget("default/blue").status.phase. Messages use it to show a value or the part that is absent.
// A path that starts at a list element, a computed key or a variable has no value outside an
// evaluation.
type path struct {
	reader
	known bool // the path starts at an object with a constant key, or at the list of a kind
	root  string
	gone  *Absent // the error if the object does not exist
	links []link
}

// A link is one selection in a path.
type link struct {
	field  string // a field name
	index  int64  // a list index, if number is set
	number bool
	absent *Absent // the error if the field or element does not exist
}

// findPaths returns the maximal paths of an expression in source order, and the path that each node
// belongs to.
func findPaths(tree *ast.AST, reads map[int64]reader) ([]*path, map[int64]*path) {
	f := pathFinder{reads: reads, tree: tree, byNode: map[int64]*path{}}
	f.visit(ast.NavigateAST(tree))
	return f.paths, f.byNode
}

type pathFinder struct {
	reads  map[int64]reader
	tree   *ast.AST
	paths  []*path
	byNode map[int64]*path
}

func (f *pathFinder) visit(node ast.NavigableExpr) {
	if p := f.path(node, node); p != nil {
		f.paths = append(f.paths, p)
		return
	}
	for _, child := range node.Children() {
		f.visit(child)
	}
}

// path returns the chain of selections that ends at node, or nil if there is none. top is the end
// of the longest chain that contains node.
func (f *pathFinder) path(node, top ast.NavigableExpr) *path {
	operand, next, ok := step(node)
	if !ok {
		return f.start(node, node.ID() != top.ID())
	}
	p := f.path(operand, top)
	if p == nil {
		return nil
	}
	next.absent = &Absent{Path: p.text(len(p.links)) + next.String()}
	p.links = append(p.links, next)
	f.byNode[node.ID()] = p
	return p
}

// start begins a path at a node that is not a selection.
func (f *pathFinder) start(node ast.NavigableExpr, followed bool) *path {
	p := &path{}
	read, reads := f.reads[node.ID()]
	switch {
	case node.Kind() == ast.IdentKind && followed:
		p.root = node.AsIdent()
	case reads:
		p.reader, p.known = read, read.list || read.key != ""
		p.root = source(node, f.tree)
		p.gone = &Absent{Path: p.root, Object: true}
		if children := node.Children(); !p.known {
			f.visit(children[len(children)-1])
		}
	default:
		return nil
	}
	f.byNode[node.ID()] = p
	return p
}

// source returns the source text of a node, or "" if it has none.
func source(node ast.Expr, tree *ast.AST) string {
	text, err := parser.Unparse(node, tree.SourceInfo())
	if err != nil {
		return ""
	}
	return text
}

// step splits a selection into its operand and the selected field or index. ok is false if node is
// not a selection or the index is computed.
func step(node ast.NavigableExpr) (operand ast.NavigableExpr, l link, ok bool) {
	children := node.Children()
	if node.Kind() == ast.SelectKind {
		return children[0], link{field: node.AsSelect().FieldName()}, true
	}
	selecting := []string{operators.Index, operators.OptIndex, operators.OptSelect}
	if node.Kind() != ast.CallKind || !slices.Contains(selecting, node.AsCall().FunctionName()) || children[1].Kind() != ast.LiteralKind {
		return nil, link{}, false
	}
	switch value := children[1].AsLiteral().Value().(type) {
	case string:
		return children[0], link{field: value}, true
	case int64:
		return children[0], link{index: value, number: true}, true
	}
	return nil, link{}, false
}

func (l link) String() string {
	switch {
	case l.number:
		return "[" + strconv.FormatInt(l.index, 10) + "]"
	case isName(l.field):
		return "." + l.field
	}
	return "[" + strconv.Quote(l.field) + "]"
}

// text returns the source text of the path up to and including its first n links.
func (p *path) text(n int) string {
	s := p.root
	for _, l := range p.links[:n] {
		s += l.String()
	}
	return s
}

// resolve returns the value of the path, or the whole list if the path starts at one. If part of
// the path does not exist, it returns an *Absent for that part.
func (p *path) resolve(w World) (any, *Absent) {
	if p.list {
		return w.Objects(p.kind.Name), nil
	}
	object := w.Object(p.kind.Name, p.key)
	if object == nil {
		return nil, p.gone
	}
	var value any = object
	for _, l := range p.links {
		next, ok := l.follow(value)
		if !ok {
			return nil, l.absent
		}
		value = next
	}
	return value, nil
}

func (l link) follow(value any) (any, bool) {
	switch v := value.(type) {
	case map[string]any:
		next, ok := v[l.field]
		return next, ok && !l.number
	case []any:
		if l.number && l.index >= 0 && l.index < int64(len(v)) {
			return v[l.index], true
		}
	}
	return nil, false
}
