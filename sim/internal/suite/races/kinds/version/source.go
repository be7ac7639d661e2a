package version

import (
	"bytes"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A sourceIndex says which code of a module names the field ResourceVersion of the API, or its getter. A file that cannot be
// read names nothing.
type sourceIndex struct {
	module suite.Module
	// functions holds the functions of each file, outer ones first.
	functions map[string][]function
	// isNamedIn holds the answer for each folder.
	isNamedIn map[string]bool
}

// A function is a declared function or a literal.
type function struct {
	firstLine, lastLine int
	namesVersion        bool
}

func newSourceIndex(module suite.Module) *sourceIndex {
	return &sourceIndex{module: module, functions: map[string][]function{}, isNamedIn: map[string]bool{}}
}

func namesVersion(code []byte) bool { return bytes.Contains(code, []byte("ResourceVersion")) }

// isNamedByTest reports whether a function names the version through which the test makes a request or a read.
func (x *sourceIndex) isNamedByTest(test *suite.TestRun) bool {
	return slices.ContainsFunc(test.Operations, func(o *suite.Operation) bool {
		return o.ByTest() && slices.ContainsFunc(o.Stack, x.isNamedAround)
	})
}

// isNamedInPackages reports whether a package names the version from which the test or a controller makes a request or a read.
func (x *sourceIndex) isNamedInPackages(test *suite.TestRun) bool {
	return slices.ContainsFunc(test.Operations, func(o *suite.Operation) bool {
		return slices.ContainsFunc(o.Stack, x.isNamedInPackageOf)
	})
}

// isNamedAround looks at the innermost function around a line, because the outer ones hold a whole container of specs.
func (x *sourceIndex) isNamedAround(line wire.StackLine) bool {
	all, isKnown := x.functions[line.File]
	if !isKnown {
		all = functionsIn(x.module.Absolute(line.File))
		x.functions[line.File] = all
	}
	for _, f := range slices.Backward(all) {
		// A literal that begins or ends in the line is an argument of the call there.
		if f.firstLine < line.Line && line.Line < f.lastLine {
			return f.namesVersion
		}
	}
	return false
}

func (x *sourceIndex) isNamedInPackageOf(line wire.StackLine) bool {
	dir := filepath.Dir(x.module.Absolute(line.File))
	isNamed, isKnown := x.isNamedIn[dir]
	if !isKnown {
		entries, _ := os.ReadDir(dir)
		isNamed = slices.ContainsFunc(entries, func(e os.DirEntry) bool {
			if !strings.HasSuffix(e.Name(), ".go") {
				return false
			}
			code, _ := os.ReadFile(filepath.Join(dir, e.Name()))
			return namesVersion(code)
		})
		x.isNamedIn[dir] = isNamed
	}
	return isNamed
}

func functionsIn(path string) (all []function) {
	code, _ := os.ReadFile(path)
	if !namesVersion(code) {
		return nil
	}
	positions := token.NewFileSet()
	file, err := goparse.File(positions, path, code)
	if err != nil {
		return nil
	}
	for node := range ast.Preorder(file) {
		switch node.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			first := positions.Position(node.Pos())
			last := positions.Position(node.End())
			all = append(all, function{firstLine: first.Line, lastLine: last.Line, namesVersion: namesVersion(code[first.Offset:last.Offset])})
		}
	}
	return all
}
