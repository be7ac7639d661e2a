// Package binding reads a binding, the test file that builds a controller from a lockstep.Env, and says where the packages
// of vmreplay go that are compiled with it.
package binding

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A BindingFile is a parsed binding.
type BindingFile struct {
	Path string
	// Text has no build constraint that excludes the file.
	Text []byte
	// Package is the name in the package clause.
	Package string
	// Test is the test function that calls lockstep.Serve.
	Test string
	// Elects reports that the binding runs leader election when a scenario asks for it.
	Elects bool
	// Programs are the names of the programs that the binding serves, if they are string literals.
	Programs []string
	// RunsMain reports that the binding calls lockstep.Main, whose program can run only once per process.
	RunsMain bool

	// imports maps the import paths to their local names.
	imports map[string]string
}

// MainName is the Path of a binding for a main function that the user has not written.
const MainName = "main_test.go"

// defaultMainBinding runs a program's own main function in a pod that it reads at startup.
const defaultMainBinding = `package main

import (
	"testing"

	%[1]q
)

func TestVMReplay(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{%[2]q: lockstep.Main(main, lockstep.GivenPod())})
}
`

// ForMain returns the binding that serves a main function under the name program.
func ForMain(program string) (*BindingFile, error) {
	return Parse(MainName, fmt.Appendf(nil, defaultMainBinding, copies.Lockstep, program))
}

// Parse parses a binding and checks that it has the required parts.
func Parse(path string, text []byte) (*BindingFile, error) {
	file, err := goparse.File(token.NewFileSet(), path, text)
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	b := &BindingFile{
		Path:    path,
		Text:    withoutBuildConstraint(text, int(file.Package-file.FileStart)),
		Package: file.Name.Name,
		imports: importsOf(file),
	}
	b.Elects = references(file, b.imports[copies.Election], "Of") || callsMethod(file, "Lease")
	name := b.imports[copies.Lockstep]
	if name == "" {
		return nil, fmt.Errorf("%s: expected an import of %q, found none: a binding calls lockstep.Serve", path, copies.Lockstep)
	}
	if err := b.findTest(file, name); err != nil {
		return nil, err
	}
	return b, nil
}

// withoutBuildConstraint disables the build constraints in the first header bytes of a binding. A
// binding may have "//go:build ignore" to hide it from the user's own go commands, and must still
// be compiled here. A minimum Go version is kept, and no line moves.
func withoutBuildConstraint(text []byte, header int) []byte {
	var out []byte
	for line := range bytes.Lines(text[:header]) {
		expr, err := constraint.Parse(strings.TrimSpace(string(line)))
		switch {
		case err != nil: // not a constraint
			out = append(out, line...)
		case constraint.IsGoBuild(string(line)) && constraint.GoVersion(expr) != "":
			out = fmt.Appendf(out, "//go:build %s\n", constraint.GoVersion(expr))
		default:
			out = append(out, "//\n"...)
		}
	}
	return append(out, text[header:]...)
}

func importsOf(file *ast.File) map[string]string {
	names := map[string]string{}
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // already validated by the parser
		names[imported] = filepath.Base(imported)
		if spec.Name != nil {
			names[imported] = spec.Name.Name
		}
	}
	return names
}

// findTest finds the test that calls Serve. There must be exactly one.
func (b *BindingFile) findTest(file *ast.File, lockstep string) error {
	var tests []string
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && references(f, lockstep, "Serve") {
			tests = append(tests, f.Name.Name)
		}
	}
	if len(tests) != 1 {
		return fmt.Errorf("%s: expected one test (func TestX(t *testing.T)) that calls %s.Serve, found %d", b.Path, lockstep, len(tests))
	}
	b.Test = tests[0]
	b.RunsMain = references(file, lockstep, "Main")
	b.Programs = servedPrograms(file, lockstep)
	return nil
}

// servedPrograms returns the keys of the map that is passed to Serve, or nil unless all are string
// literals.
func servedPrograms(file *ast.File, lockstep string) (names []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) != 2 || !references(call.Fun, lockstep, "Serve") {
			return true
		}
		programs, ok := call.Args[1].(*ast.CompositeLit)
		if !ok {
			return false
		}
		for _, e := range programs.Elts {
			var name string
			if pair, ok := e.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.BasicLit); ok {
					name, _ = strconv.Unquote(key.Value) // already validated by the parser
				}
			}
			if name == "" {
				names = nil // the program names are known only at run time
				return false
			}
			names = append(names, name)
		}
		return false
	})
	return names
}

// references reports whether code refers to pkg.name.
func references(code ast.Node, pkg, name string) bool {
	return containsNode(code, func(s *ast.SelectorExpr) bool {
		x, ok := s.X.(*ast.Ident)
		return ok && x.Name == pkg && s.Sel.Name == name
	})
}

// callsMethod reports whether code calls a method of that name without arguments.
func callsMethod(code ast.Node, method string) bool {
	return containsNode(code, func(call *ast.CallExpr) bool {
		s, ok := call.Fun.(*ast.SelectorExpr)
		return ok && s.Sel.Name == method && len(call.Args) == 0
	})
}

// containsNode reports whether code has a node of type T for which match returns true.
func containsNode[T ast.Node](code ast.Node, match func(T) bool) bool {
	for n := range ast.Preorder(code) {
		if part, ok := n.(T); ok && match(part) {
			return true
		}
	}
	return false
}

// FileName returns the binding's file name in the controller's package.
func (b *BindingFile) FileName() string {
	name, _, _ := strings.Cut(filepath.Base(b.Path), ".")
	return "vmreplay_" + strings.TrimSuffix(name, "_test") + "_test.go"
}

// ImportPaths returns the imports of a Go file, or none if they do not parse. The compiler reports that.
func ImportPaths(text []byte) []string {
	file, err := goparse.Header(text)
	if err != nil {
		return nil
	}
	return slices.Collect(maps.Keys(importsOf(file)))
}
