package tripwire

import (
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A goFile is one version of a Go file, divided into the parts that are compared in different ways.
type goFile struct {
	text   []byte
	syntax *ast.File
	// declarations holds the tokens outside the imports and the functions.
	declarations string
	imports      map[importedPackage]bool
	// functions holds the functions that have a body, by the tokens before that body.
	functions map[string]*ast.FuncDecl
	// names holds every identifier.
	names map[string]bool
}

// An importedPackage has an empty name unless the file gives it one.
type importedPackage struct{ name, path string }

// A span is a part of a file.
type span struct{ from, to token.Pos }

func spanOf(n ast.Node) span { return span{n.Pos(), n.End()} }

// parse returns nil if the text does not parse.
func parse(text []byte) *goFile {
	syntax, err := goparse.WithComments(token.NewFileSet(), "", text)
	if err != nil {
		return nil
	}
	f := &goFile{text: text, syntax: syntax, imports: map[importedPackage]bool{}, functions: map[string]*ast.FuncDecl{}, names: namesIn(syntax)}
	for _, spec := range syntax.Imports {
		imported := importedPackage{path: spec.Path.Value}
		if spec.Name != nil {
			imported.name = spec.Name.Name
		}
		f.imports[imported] = true
	}
	var apart []span
	for _, decl := range syntax.Decls {
		switch decl := decl.(type) {
		case *ast.GenDecl:
			if decl.Tok == token.IMPORT {
				apart = append(apart, spanOf(decl))
			}
		case *ast.FuncDecl:
			if decl.Body != nil {
				f.addFunction(decl)
				apart = append(apart, spanOf(decl))
			}
		}
	}
	f.declarations = strings.Join(f.tokensAround(span{syntax.FileStart, syntax.FileEnd}, apart), "")
	return f
}

func (f *goFile) addFunction(decl *ast.FuncDecl) {
	header := span{decl.Pos(), decl.Body.Lbrace}
	if decl.Doc != nil { // it may hold directives
		header.from = decl.Doc.Pos()
	}
	key := f.tokens(header)
	for f.functions[key] != nil { // a file may have several init functions
		key += " again"
	}
	f.functions[key] = decl
}

func (f *goFile) offset(at token.Pos) int { return int(at - f.syntax.FileStart) }

// tokens returns a part of the file without its spacing, and without the comments that mean nothing to the compiler.
func (f *goFile) tokens(part span) string {
	text := f.text[f.offset(part.from):f.offset(part.to)]
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, scanner.ScanComments)
	var all strings.Builder
	for {
		_, kind, literal := s.Scan()
		if kind == token.EOF {
			return all.String()
		}
		if kind != token.COMMENT || isDirective(literal) {
			fmt.Fprintf(&all, "%s%q", kind, literal)
		}
	}
}

// tokensAround returns the tokens before, between and after some holes, which are in the order of the source.
func (f *goFile) tokensAround(whole span, holes []span) (parts []string) {
	for _, hole := range holes {
		parts = append(parts, f.tokens(span{whole.from, hole.from}))
		whole.from = hole.to
	}
	return append(parts, f.tokens(whole))
}

func isDirective(comment string) bool {
	prefixes := []string{"//go:", "//line ", "/*line ", "// +build", "//+build"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(comment, prefix) })
}

func namesIn(root ast.Node) map[string]bool {
	names := map[string]bool{}
	for n := range ast.Preorder(root) {
		if name, isName := n.(*ast.Ident); isName {
			names[name.Name] = true
		}
	}
	return names
}
