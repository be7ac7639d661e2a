package checkout

import (
	"go/ast"

	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Traced instruments a Go file so that it records the branches that it takes, the statements that it
// executes and, in runs that ask for it, the functions that it enters. path is the file's name in
// recorded locations, and from is the import path of package tracing. Line numbers do not change. Generated files
// and files that do not parse are returned unchanged.
func Traced(text []byte, path, from string) []byte {
	return instrument.Traced(text, path, from)
}

// FunctionName returns a function's name as stack traces show it.
func FunctionName(f *ast.FuncDecl) string { return source.FunctionName(f) }

// A SourceFile is a Go file of the controller's own module.
type SourceFile struct {
	// Path is absolute. Name is the path that Traced gets: relative to the module, with forward slashes.
	Path, Name string
	// Package is the import path of the file's package.
	Package string
}

// SourceFiles returns the files of the controller's own module that its package is built from.
func (t *Tree) SourceFiles() ([]SourceFile, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	if t.isBundled() {
		return t.bundledSources()
	}
	tool, err := t.goTool("")
	if err != nil {
		return nil, err
	}
	sources, err := tool.Sources()
	var files []SourceFile
	for _, file := range sources {
		files = append(files, SourceFile(file))
	}
	return files, err
}
