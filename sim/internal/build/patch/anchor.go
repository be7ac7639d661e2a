package patch

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
)

// An Anchor is the place of an edit: a file, a declaration, or a statement of a function. Paths are relative to the
// patched module, or to GOROOT/src.
type Anchor struct {
	files []string
	// keyword is token.FUNC or token.TYPE, and name is the declared name. Both are zero for a whole file.
	keyword token.Token
	name    string
	// statements narrows the anchor step by step.
	statements []statement
}

// A statement selects the nth of the count statements that begin with some code.
type statement struct {
	begins string
	nth    int
	count  int
}

// File anchors an edit at a whole file. Where versions name the file differently, the first name that exists counts.
func File(names ...string) Anchor { return Anchor{files: names} }

// Func anchors an edit at a function, or at a method such as "Mutex.Lock". A function that has moved from file to another
// file of its package is still found, if all supported systems compile that file.
func Func(file, name string) Anchor {
	return Anchor{files: []string{file}, keyword: token.FUNC, name: name}
}

// Struct anchors an edit at a struct type, which may move as a function may.
func Struct(file, name string) Anchor {
	return Anchor{files: []string{file}, keyword: token.TYPE, name: name}
}

// Statement narrows the anchor to its only statement, at any depth, that begins with some code, such as "if !ok".
func (a Anchor) Statement(begins string) Anchor { return a.NthStatement(1, 1, begins) }

// NthStatement is Statement for code that begins several statements. nth counts from 1. The anchor does not match if their
// number is not count, because nth might then select the wrong one.
func (a Anchor) NthStatement(nth, count int, begins string) Anchor {
	a.statements = append(slices.Clip(a.statements), statement{begins: begins, nth: nth, count: count})
	return a
}

// describe names the declaration for a message.
func (a Anchor) describe() string {
	if a.name == "" {
		return "the file"
	}
	return a.keyword.String() + " " + a.name
}

// declarationIn returns the anchor's file, function or type, or nil unless the file has exactly one.
func (a Anchor) declarationIn(f *file) ast.Node {
	if a.name == "" {
		return f.syntax
	}
	var found []ast.Node
	for _, decl := range f.syntax.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if a.keyword == token.FUNC && functionName(decl) == a.name {
				found = append(found, decl)
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				named, isType := spec.(*ast.TypeSpec)
				if isType && a.keyword == token.TYPE && named.Name.Name == a.name {
					found = append(found, named)
				}
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// functionName returns "Function" or "Type.Method".
func functionName(f *ast.FuncDecl) string {
	if f.Recv.NumFields() == 0 {
		return f.Name.Name
	}
	for node := range ast.Preorder(f.Recv.List[0].Type) {
		if receiver, isName := node.(*ast.Ident); isName {
			return receiver.Name + "." + f.Name.Name
		}
	}
	return f.Name.Name
}

// findIn returns the selected statement within a node.
func (s statement) findIn(f *file, within ast.Node) (ast.Node, error) {
	matches := f.find(within, s.begins)
	var found []ast.Node
	for node := range ast.Preorder(within) {
		for _, candidate := range statementsOf(node) {
			if slices.ContainsFunc(matches, func(m span) bool { return m.start == f.offset(candidate.Pos()) }) {
				found = append(found, candidate)
			}
		}
	}
	if len(found) != s.count {
		return nil, fmt.Errorf("expected %d of the statements to begin with `%s`, found %d", s.count, s.begins, len(found))
	}
	slices.SortFunc(found, func(a, b ast.Node) int { return int(a.Pos() - b.Pos()) })
	return found[s.nth-1], nil
}

// statementsOf returns the statements of a node beside which another statement can stand. That excludes, for example, the
// assignment in the header of a loop.
func statementsOf(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	case *ast.LabeledStmt:
		return []ast.Stmt{node.Stmt}
	}
	return nil
}
