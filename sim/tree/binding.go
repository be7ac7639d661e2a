package tree

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// A binding is a test file that builds a controller from what lockstep gives it.
type binding struct {
	path string
	text []byte
	// pkg is the name in its package clause; test is the test that serves.
	pkg, test string
	// imports are the packages that it imports, each with the name by which it calls it.
	imports map[string]string
	// elects says that it elects a leader where a scenario has one.
	elects bool
	// programs are those that it serves, if it has written down their names.
	programs []string
	// alone says that a program of it can run only once in a process.
	alone bool
}

// givenMain runs a program's own main function in a pod that it is given when it starts.
const givenMain = `package main

import (
	"testing"

	%[1]q
)

func TestVMReplay(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{%[2]q: lockstep.Main(main, lockstep.GivenPod())})
}
`

// bind is the binding in a file, or one for a program's own main function.
func (c *Config) bind() (*binding, error) {
	if c.Main != nil {
		return parseBinding("main_test.go", fmt.Appendf(nil, givenMain, lockstepPath, discover.ProgramName))
	}
	text, err := os.ReadFile(c.Binding)
	if err == nil && bytes.Contains(text, []byte("\n{{- if has ")) { // a pack's own, which serves several releases
		text, err = Fit(c.Tree, string(text))
	}
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	return parseBinding(c.Binding, text)
}

// parseBinding finds what must be in a binding.
func parseBinding(path string, text []byte) (*binding, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	b := &binding{path: path, text: withoutBuildConstraint(text, int(file.Package-file.FileStart)), pkg: file.Name.Name, imports: importsOf(file)}
	b.elects = speaksOf(file, b.imports[electionPath], "Of") || calls(file, "Lease")
	name := b.imports[lockstepPath]
	if name == "" {
		return nil, fmt.Errorf("%s: expected an import of %q, found none: a binding calls lockstep.Serve", path, lockstepPath)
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
		imported, _ := strconv.Unquote(spec.Path.Value) // the parser has read it
		if names[imported] = filepath.Base(imported); spec.Name != nil {
			names[imported] = spec.Name.Name
		}
	}
	return names
}

// findTest finds the one test that calls Serve.
func (b *binding) findTest(file *ast.File, lockstep string) error {
	var tests []string
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && speaksOf(f, lockstep, "Serve") {
			tests = append(tests, f.Name.Name)
		}
	}
	if len(tests) != 1 {
		return fmt.Errorf("%s: expected one test (func TestX(t *testing.T)) that calls %s.Serve, found %d", b.path, lockstep, len(tests))
	}
	b.test = tests[0]
	b.alone = speaksOf(file, lockstep, "Main")
	b.programs = served(file, lockstep)
	return nil
}

// served are the keys of the mapping that Serve gets, or none if one of them is no text.
func served(file *ast.File, lockstep string) (names []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) != 2 || !speaksOf(call.Fun, lockstep, "Serve") {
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
					name, _ = strconv.Unquote(key.Value) // the parser has read it
				}
			}
			if name == "" {
				names = nil // only the program can tell
				return false
			}
			names = append(names, name)
		}
		return false
	})
	return names
}

// speaksOf says whether code speaks of something in a package.
func speaksOf(code ast.Node, pkg, what string) bool {
	return has(code, func(s *ast.SelectorExpr) bool {
		x, ok := s.X.(*ast.Ident)
		return ok && x.Name == pkg && s.Sel.Name == what
	})
}

// calls says whether code calls a method of that name without arguments.
func calls(code ast.Node, method string) bool {
	return has(code, func(call *ast.CallExpr) bool {
		s, ok := call.Fun.(*ast.SelectorExpr)
		return ok && s.Sel.Name == method && len(call.Args) == 0
	})
}

// has says whether something is true of some part of code.
func has[T ast.Node](code ast.Node, so func(T) bool) bool {
	for n := range ast.Preorder(code) {
		if part, ok := n.(T); ok && so(part) {
			return true
		}
	}
	return false
}

// fileName is the name that the binding has in the controller's package.
func (b *binding) fileName() string {
	name, _, _ := strings.Cut(filepath.Base(b.path), ".")
	return "vmreplay_" + strings.TrimSuffix(name, "_test") + "_test.go"
}
