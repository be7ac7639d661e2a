package source

import (
	"go/ast"
	"go/scanner"
	"go/token"
	"slices"
)

// SplitBlocks returns the blocks of a file, each after its Parent. text is the source from which it was parsed.
func SplitBlocks(files *token.FileSet, file *ast.File, text []byte) []Block {
	s := splitter{file: files.File(file.Pos()), text: text}
	for _, decl := range file.Decls {
		if f, is := decl.(*ast.FuncDecl); !is {
			s.nested(decl, NoBlock)
		} else if f.Body != nil && f.Name.Name != "_" {
			s.braces(Block{Parent: NoBlock, Owner: f}, f.Body)
		}
	}
	return s.blocks
}

type splitter struct {
	file   *token.File
	text   []byte
	blocks []Block
}

// nested adds the blocks of the bodies within n, which belongs to the block parent.
func (s *splitter) nested(n ast.Node, parent int) {
	if bare, is := n.(*ast.BlockStmt); is {
		s.braces(Block{Parent: parent, Owner: bare}, bare)
		return
	}
	InspectBlocks(n, func(n ast.Node) {
		first := Block{Parent: parent, Owner: n}
		switch n := n.(type) {
		case *ast.FuncLit:
			s.braces(first, n.Body)
		case *ast.ForStmt:
			s.braces(first, n.Body)
		case *ast.RangeStmt:
			s.braces(first, n.Body)
		case *ast.IfStmt:
			s.braces(first, n.Body)
			s.elseBranch(first, n)
		case *ast.CaseClause:
			first.Start, first.Counter = n.Colon+1, n.Colon+1
			s.body(first, n.Body, n.End(), false)
		case *ast.CommClause:
			first.Start, first.Counter = n.Colon+1, n.Colon+1
			s.body(first, n.Body, n.End(), false)
		}
	})
}

func (s *splitter) braces(first Block, body *ast.BlockStmt) {
	first.Start, first.Counter = body.Lbrace, body.Lbrace+1
	s.body(first, body.List, body.End(), true)
}

// elseBranch adds the blocks of an if statement's else branch. The first begins right after the keyword.
func (s *splitter) elseBranch(first Block, n *ast.IfStmt) {
	if n.Else == nil {
		return
	}
	from := n.Body.End()
	between := s.text[s.file.Offset(from):s.file.Offset(n.Else.Pos())]
	gap := token.NewFileSet().AddFile("", -1, len(between))
	var tokens scanner.Scanner
	tokens.Init(gap, between, nil, 0)
	keyword, _, _ := tokens.Scan() // it skips comments
	first.Else, first.Start = true, from+token.Pos(gap.Offset(keyword)+len("else"))
	if body, is := n.Else.(*ast.BlockStmt); is {
		first.Counter = body.Lbrace + 1
		s.body(first, body.List, body.End(), true)
	} else {
		first.Counter = first.Start
		s.body(first, []ast.Stmt{n.Else}, n.Else.End(), true)
	}
}

// body adds the blocks of a list of statements that ends at end. b describes the first of them. If the
// statements are in braces and none branches, the only block includes the closing brace.
func (s *splitter) body(b Block, list []ast.Stmt, end token.Pos, inBraces bool) {
	if len(list) == 0 {
		b.End = end
		if inBraces {
			b.Start++
		}
		s.blocks = append(s.blocks, b)
		return
	}
	list = detachLabels(list)
	for {
		n := slices.IndexFunc(list, branches) + 1
		if n > 0 {
			inBraces = false
		} else {
			n = len(list)
		}
		b.Statements, b.End = list[:n], headerEnd(list[n-1])
		if inBraces {
			b.End = end
		}
		self := b.Parent
		if b.Start != b.End { // a block without source text is not counted
			self, s.blocks = len(s.blocks), append(s.blocks, b)
		}
		for _, statement := range b.Statements {
			s.nested(statement, self)
		}
		list = list[n:]
		if len(list) == 0 {
			return
		}
		b = Block{Start: list[0].Pos(), Counter: list[0].Pos(), Parent: self}
	}
}

// detachLabels makes each label a statement of its own, because a goto starts a block after it. A label stays
// with a statement that break or continue can name.
func detachLabels(list []ast.Stmt) (detached []ast.Stmt) {
	for _, s := range list {
		for {
			labeled, is := s.(*ast.LabeledStmt)
			if !is || canBreak(labeled.Stmt) {
				break
			}
			detached = append(detached, &ast.LabeledStmt{Label: labeled.Label, Stmt: &ast.EmptyStmt{Semicolon: labeled.Pos(), Implicit: true}})
			s = labeled.Stmt
		}
		detached = append(detached, s)
	}
	return detached
}

func canBreak(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		return true
	}
	return false
}

// branches reports whether a statement is the last of its block.
func branches(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.IfStmt, *ast.BlockStmt, *ast.BranchStmt, *ast.LabeledStmt:
		return true
	}
	return canBreak(s) || IsPanic(s) || headerEnd(s) != s.End()
}

// IsPanic reports whether a statement is a call of panic.
func IsPanic(s ast.Stmt) bool {
	if statement, is := s.(*ast.ExprStmt); is {
		if call, is := statement.X.(*ast.CallExpr); is && len(call.Args) == 1 {
			name, is := call.Fun.(*ast.Ident)
			return is && name.Name == "panic"
		}
	}
	return false
}

// headerEnd returns the brace that opens the first body within a statement, or else the statement's end.
func headerEnd(s ast.Stmt) token.Pos {
	switch s := s.(type) {
	case *ast.LabeledStmt:
		return headerEnd(s.Stmt)
	case *ast.TypeSwitchStmt: // go test -cover ignores function literals in the type assertion
		if s.Init == nil || headerEnd(s.Init) == s.Init.End() {
			return s.Body.Lbrace
		}
	}
	end := s.End()
	ast.Inspect(s, func(n ast.Node) bool {
		if body, is := n.(*ast.BlockStmt); is {
			end = min(end, body.Lbrace)
		}
		return n != nil && n.Pos() < end
	})
	return end
}
