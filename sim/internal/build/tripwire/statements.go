package tripwire

import (
	"go/ast"
	"go/token"
	"slices"
)

// A filePair is a file of the program that runs, and the other version of that file.
type filePair struct{ own, other *goFile }

// A body is the list of statements of a block or a clause.
type body struct {
	span
	statements []ast.Stmt
}

func bodyOf(block *ast.BlockStmt) body { return body{span{block.Lbrace + 1, block.Rbrace}, block.List} }

// wiresInFunction returns positions in own. A call that passes none of them does the same in both versions.
func (p filePair) wiresInFunction(own, other *ast.FuncDecl) []token.Pos {
	wires := p.wiresIn(bodyOf(own.Body), bodyOf(other.Body))
	if len(wires) > 0 && hasGoto(own) { // it could jump over a wire
		return []token.Pos{bodyOf(own.Body).from}
	}
	return wires
}

// wiresIn puts a wire before the first statement that differs outside its own bodies. That wire covers the rest of the list,
// where even an equal statement may mean something else, because of a new variable.
func (p filePair) wiresIn(own, other body) (wires []token.Pos) {
	last := own.from
	for i, statement := range own.statements {
		last = statement.Pos()
		if i == len(other.statements) {
			return append(wires, last)
		}
		ownFrame, ownBodies := p.own.split(statement)
		otherFrame, otherBodies := p.other.split(other.statements[i])
		if !slices.Equal(ownFrame, otherFrame) {
			return append(wires, last)
		}
		for j := range ownBodies {
			wires = append(wires, p.wiresIn(ownBodies[j], otherBodies[j])...)
		}
	}
	if len(other.statements) > len(own.statements) {
		// The wire goes before the last statement, because nothing may follow the final return of a function.
		wires = append(wires, last)
	}
	return wires
}

// split returns the outermost bodies within a statement, and the tokens around them.
func (f *goFile) split(statement ast.Stmt) (frame []string, bodies []body) {
	holdsClauses := map[*ast.BlockStmt]bool{}
	ast.Inspect(statement, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SwitchStmt:
			holdsClauses[n.Body] = true
		case *ast.TypeSwitchStmt:
			holdsClauses[n.Body] = true
		case *ast.SelectStmt:
			holdsClauses[n.Body] = true
		case *ast.CaseClause:
			bodies = append(bodies, body{span{n.Colon + 1, n.End()}, n.Body})
			return false
		case *ast.CommClause:
			bodies = append(bodies, body{span{n.Colon + 1, n.End()}, n.Body})
			return false
		case *ast.BlockStmt:
			if !holdsClauses[n] {
				bodies = append(bodies, bodyOf(n))
				return false
			}
		}
		return true
	})
	var holes []span
	for _, b := range bodies {
		holes = append(holes, b.span)
	}
	return f.tokensAround(spanOf(statement), holes), bodies
}

func hasGoto(function *ast.FuncDecl) bool {
	for n := range ast.Preorder(function) {
		if branch, isBranch := n.(*ast.BranchStmt); isBranch && branch.Tok == token.GOTO {
			return true
		}
	}
	return false
}
