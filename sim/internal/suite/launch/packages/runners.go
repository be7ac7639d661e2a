package packages

import (
	"bytes"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// runSpecs is the function of Ginkgo that runs a suite.
const runSpecs = "RunSpecs"

// SpecRunners names the functions in a folder's test files that call RunSpecs, directly or through each other. A missed
// function costs only balance, because one shard then runs all its specs.
func SpecRunners(dir string) []string {
	var texts [][]byte
	entries, _ := os.ReadDir(dir) // as above
	for _, entry := range entries {
		if source.IsTest(entry.Name()) {
			text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
			texts = append(texts, text)
		}
	}
	if !slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(text, []byte(runSpecs)) }) {
		return nil
	}
	callers := map[string][]string{}
	for _, text := range texts {
		file, _ := goparse.File(token.NewFileSet(), "", text) // a partial tree will do
		addCallers(callers, file)
	}
	reached := []string{runSpecs}
	for i := 0; i < len(reached); i++ {
		for _, caller := range callers[reached[i]] {
			if !slices.Contains(reached, caller) {
				reached = append(reached, caller)
			}
		}
	}
	return reached[1:]
}

// addCallers enters each function of a file under the names of the functions that it calls.
func addCallers(callers map[string][]string, file *ast.File) {
	for _, declaration := range file.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || function.Recv != nil {
			continue
		}
		ast.Inspect(function, func(node ast.Node) bool {
			if call, isCall := node.(*ast.CallExpr); isCall {
				callee := calleeOf(call)
				callers[callee] = append(callers[callee], function.Name.Name)
			}
			return true
		})
	}
}

// calleeOf returns "" for a method or a function of another package, apart from RunSpecs.
func calleeOf(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		if f.Sel.Name == runSpecs {
			return runSpecs
		}
	}
	return ""
}
