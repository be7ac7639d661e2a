package goparse

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
)

// restoreTypeParameters gives the generic methods of a file their type parameters, and returns the positions of the opening
// brackets. The parser of Go 1.26 reads such a list, reports an error at its bracket, and drops the list. The same parser
// accepts the declaration without its receiver, so a second pass reads the methods as functions.
func restoreTypeParameters(file *ast.File, text []byte) (brackets map[token.Pos]bool) {
	offset := func(at token.Pos) int { return min(int(at-file.FileStart), len(text)) }
	methods := map[token.Pos]*ast.FuncDecl{} // by the position of the name
	masked := bytes.Clone(text)
	for _, decl := range file.Decls {
		method, isFunction := decl.(*ast.FuncDecl)
		if isFunction && mayHaveLostTypeParameters(method) {
			methods[method.Name.Pos()] = method
			blank(masked[offset(method.Recv.Pos()):offset(method.Name.Pos())])
		}
	}
	if len(methods) == 0 {
		return nil
	}

	functions, _ := parser.ParseFile(fileSetAt(file.FileStart), "", masked, baseMode) // the first pass has reported each error
	brackets = map[token.Pos]bool{}
	for _, decl := range functions.Decls {
		function, isFunction := decl.(*ast.FuncDecl)
		if !isFunction || function.Type.TypeParams == nil {
			continue
		}
		if method := methods[function.Name.Pos()]; method != nil {
			method.Type.TypeParams = function.Type.TypeParams
			brackets[function.Type.TypeParams.Opening] = true
		}
	}
	return brackets
}

// mayHaveLostTypeParameters reports whether a method has text between its name and its parameters that the tree lacks.
func mayHaveLostTypeParameters(f *ast.FuncDecl) bool {
	return f.Recv != nil && f.Type.TypeParams == nil && f.Name.End() < f.Type.Params.Opening
}

func blank(text []byte) {
	for i := range text {
		text[i] = ' '
	}
}

// fileSetAt returns a set whose next file begins at start. The nodes of that file fit into the tree of another set's file
// that has the same start.
func fileSetAt(start token.Pos) *token.FileSet {
	positions := token.NewFileSet()
	if gap := int(start) - positions.Base(); gap > 0 {
		positions.AddFile("", -1, gap-1) // a file takes one position more than its size
	}
	return positions
}
