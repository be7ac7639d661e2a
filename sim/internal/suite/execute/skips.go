package execute

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// skipsAnyway reports whether a skip cannot depend on anything that has happened before it. Any condition other than
// testing.Short may read what the set-up has stored after a refused connection, and so may a helper.
func skipsAnyway(skip wire.SkipOrigin) bool {
	if skip.IsLeftOut {
		return true
	}
	body := functionAt(callstack.Parse(skip.Body))
	return body != nil && beginsWithSkip(body, skip.IsShort)
}

// functionAt returns the body of the only function that begins on a line, or nil.
func functionAt(place callstack.Frame) *ast.BlockStmt {
	positions := token.NewFileSet()
	file, err := goparse.Read(positions, place.File)
	if err != nil { // the binary may come from another machine
		return nil
	}
	var bodies []*ast.BlockStmt
	for node := range ast.Preorder(file) {
		if positions.Position(node.Pos()).Line != place.Line {
			continue
		}
		switch function := node.(type) {
		case *ast.FuncDecl:
			bodies = append(bodies, function.Body)
		case *ast.FuncLit:
			bodies = append(bodies, function.Body)
		}
	}
	if len(bodies) != 1 {
		return nil
	}
	return bodies[0]
}

// beginsWithSkip reports whether a block calls Skip of package testing or of Ginkgo before it does anything else.
func beginsWithSkip(block *ast.BlockStmt, isShort bool) bool {
	for _, statement := range block.List {
		if branch, isBranch := statement.(*ast.IfStmt); isBranch {
			asksForShort := branch.Init == nil && types.ExprString(branch.Cond) == "testing.Short()"
			return asksForShort && isShort && beginsWithSkip(branch.Body, isShort)
		}
		switch calledName(statement) {
		case "Skip", "Skipf", "SkipNow":
			return true
		case "Parallel", "Helper":
		default:
			return false
		}
	}
	return false
}

// calledName returns the unqualified name of the function that a statement calls, or "".
func calledName(statement ast.Stmt) string {
	expression, isExpression := statement.(*ast.ExprStmt)
	if !isExpression {
		return ""
	}
	call, isCall := expression.X.(*ast.CallExpr)
	if !isCall {
		return ""
	}
	switch function := call.Fun.(type) {
	case *ast.Ident:
		return function.Name
	case *ast.SelectorExpr:
		return function.Sel.Name
	}
	return ""
}
