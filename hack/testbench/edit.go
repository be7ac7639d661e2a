//go:build linux

package main

import (
	"crypto/rand"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// editedLine changes no behaviour, but the compiler cannot remove it. Its random text is in no cache.
const editedLine = "\n\tif len(map[int]bool{0: true}) == 0 { panic(\"edit %s\") };"

// edit adds a line to a function that a suite depends on, and returns the place. It takes the longest Reconcile, or else
// the longest function.
func (c *checkout) edit(suite goPackage) (place string, _ error) {
	files := token.NewFileSet()
	candidates, err := c.functions(files, suite)
	if err != nil {
		return "", err
	}
	if len(candidates) == 0 {
		return "", fmt.Errorf("%s: expected a function outside the tests to edit, found none: pass another -focus-package", suite.ImportPath)
	}
	slices.SortStableFunc(candidates, func(a, b *ast.FuncDecl) int { return length(b) - length(a) })
	reconcile := slices.IndexFunc(candidates, func(f *ast.FuncDecl) bool { return strings.EqualFold(f.Name.Name, "Reconcile") })
	brace := files.PositionFor(candidates[max(reconcile, 0)].Body.Lbrace, false)
	source, err := os.ReadFile(brace.Filename)
	if err != nil {
		return "", err
	}
	source = slices.Insert(source, brace.Offset+1, fmt.Appendf(nil, editedLine, rand.Text())...)
	return fmt.Sprintf("%s:%d", c.relative(brace.Filename), brace.Line+1), c.write(brace.Filename, source)
}

func length(f *ast.FuncDecl) int { return int(f.End() - f.Pos()) }

// functions returns the functions of the checkout's packages that a suite depends on, without tests and generated code.
func (c *checkout) functions(files *token.FileSet, suite goPackage) (all []*ast.FuncDecl, _ error) {
	for _, p := range c.own {
		if !suite.dependsOn(p.ImportPath) {
			continue
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			for _, declaration := range file.Decls {
				if f, ok := declaration.(*ast.FuncDecl); ok && f.Body != nil && !ast.IsGenerated(file) {
					all = append(all, f)
				}
			}
		}
	}
	return all, nil
}
