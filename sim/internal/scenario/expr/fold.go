package expr

import (
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/overloads"
)

// A fold is a part of an expression that reduces all objects of a kind to one value, and looks at each object on its own:
//
//	pods().exists(p, p.status.phase == "Failed")
//	pods().filter(p, p.spec.nodeName == "node-a").all(p, p.status.phase == "Running")
//	pods().filter(p, p.status.phase == "Running").size()
//
// Its value follows from the values that it has for lists of one object.
type fold struct {
	part *Program
	kind string
	// root is the ID of the node with the fold's value, and list that of the call which lists the objects.
	root, list int64
}

// foldsIn returns the folds below a node that are not within a loop, whose variable they could use.
func (e *Env) foldsIn(p *Program, node ast.NavigableExpr, reads map[int64]reader) (all []*fold) {
	if f := e.foldAt(p, node, reads); f != nil {
		return []*fold{f}
	}
	if node.Kind() == ast.ComprehensionKind {
		return e.foldsIn(p, ast.NavigateExpr(p.tree, node.AsComprehension().IterRange()), reads)
	}
	for _, child := range node.Children() {
		all = append(all, e.foldsIn(p, child, reads)...)
	}
	return all
}

// foldAt returns the fold that ends at a node, or nil.
func (e *Env) foldAt(p *Program, node ast.NavigableExpr, reads map[int64]reader) *fold {
	var list ast.Expr
	isSize := node.Kind() == ast.CallKind && node.AsCall().FunctionName() == overloads.Size
	switch {
	case isTest(node):
		list = node.AsComprehension().IterRange()
	case isSize && makesList(node.Children()[0]):
		list = node.Children()[0]
	default:
		return nil
	}
	for makesList(list) {
		list = list.AsComprehension().IterRange()
	}
	source := reads[list.ID()]
	if !source.list {
		return nil
	}
	listsTheKind := func(n ast.NavigableExpr) bool {
		return reads[n.ID()].list && reads[n.ID()].kind.Name == source.kind.Name
	}
	if len(ast.MatchDescendants(node, listsTheKind)) > 1 { // the loop compares the objects with each other
		return nil
	}
	part := e.planPart(p, node)
	if part == nil {
		return nil
	}
	return &fold{part: part, kind: source.kind.Name, root: node.ID(), list: list.ID()}
}

// isTest reports whether a node is the loop of exists, all or exists_one, which begins with a boolean or a number.
func isTest(node ast.Expr) bool {
	return node.Kind() == ast.ComprehensionKind && node.AsComprehension().AccuInit().Kind() == ast.LiteralKind
}

// makesList reports whether a node is the loop of filter or map, which begins with an empty list.
func makesList(node ast.Expr) bool {
	return node.Kind() == ast.ComprehensionKind && node.AsComprehension().AccuInit().Kind() == ast.ListKind
}
