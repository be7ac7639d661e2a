package source

import (
	"crypto/sha256"
	"encoding/binary"
	"go/ast"
	"go/token"
)

// FirstBlockID returns the ID of a file's first block; the others follow in the order of SplitBlocks. It depends on the
// file's text, so a block of an edited file is never taken for one of the original.
func FirstBlockID(name string, text []byte) uint64 {
	const indexBits = 20
	sum := sha256.Sum256(append([]byte(name+"\x00"), text...))
	return (binary.BigEndian.Uint64(sum[:])>>indexBits | 1) << indexBits
}

// NoBlock is the Parent of a block outside any function.
const NoBlock = -1

// A Block is a sequence of statements that run together. Only its last statement may branch.
//
// Blocks are what statement coverage counts. Their boundaries and statement counts are those of go test -cover up to
// Go 1.26. Later versions divide these blocks further.
type Block struct {
	Start, End token.Pos
	Statements []ast.Stmt
	// Counter is where a statement can be inserted that runs whenever the block does.
	Counter token.Pos
	// Parent is the index of the nearest block that runs before this one, unless a goto skips it.
	Parent int
	// Owner is the function, statement or clause whose body begins with this block. It is nil if the block
	// follows its Parent in the same body.
	Owner ast.Node
	// Else reports that Owner is an if statement and that the block begins its else branch.
	Else bool
}

// ElseIf returns the statement after "else" if the block is an else branch without braces, or nil. Such a
// block needs braces before a statement can be inserted at Counter.
func (b *Block) ElseIf() *ast.IfStmt {
	if !b.Else {
		return nil
	}
	chained, _ := b.Owner.(*ast.IfStmt).Else.(*ast.IfStmt)
	return chained
}

// InspectBlocks calls visit for each node that belongs to n's own block: not for those in the bodies of its
// statements, clauses and function literals.
func InspectBlocks(n ast.Node, visit func(ast.Node)) {
	if n == nil {
		return
	}
	ast.Inspect(n, func(n ast.Node) bool {
		if body, is := n.(*ast.BlockStmt); is {
			inspectClauses(body, visit)
			return false
		} else if n == nil {
			return false
		}
		visit(n)
		if branch, is := n.(*ast.IfStmt); is {
			InspectBlocks(branch.Init, visit)
			InspectBlocks(branch.Cond, visit)
			return false
		}
		return true
	})
}

func inspectClauses(body *ast.BlockStmt, visit func(ast.Node)) {
	for _, s := range body.List {
		switch clause := s.(type) {
		case *ast.CaseClause:
			visit(clause)
			for _, value := range clause.List {
				InspectBlocks(value, visit)
			}
		case *ast.CommClause:
			visit(clause)
			InspectBlocks(clause.Comm, visit)
		}
	}
}
