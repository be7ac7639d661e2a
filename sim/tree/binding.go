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

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// A binding is a test file that builds a controller from a lockstep.Env.
type binding struct {
	path string
	text []byte
	// pkg is the name in its package clause; test is the test function that calls lockstep.Serve.
	pkg, test string
	// imports maps its import paths to their local names.
	imports map[string]string
	// elects is true if it runs leader election when a scenario asks for it.
	elects bool
	// programs are the names of the programs that it serves, if they are string literals.
	programs []string
	// runsMain is true if it calls lockstep.Main, whose program can run only once per process.
	runsMain bool
}

// mainBindingName is the name in messages of a binding for a main function that the user has not written.
const mainBindingName = "main_test.go"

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

// loadBinding reads the binding file, or generates a binding if c.Main is set.
func (c *Config) loadBinding() (*binding, error) {
	if c.Main != nil {
		if p := operator.ProfileOf(c.Tree.Dir); p != nil && p.Binding != "" && p.Runs(c.Tree.Package) { // the pack adds its fakes
			return parseBinding(mainBindingName, p.BindingFor(c.Tree.Dir))
		}
		return parseBinding(mainBindingName, fmt.Appendf(nil, defaultMainBinding, lockstepPath, discover.ProgramName))
	}
	text, err := os.ReadFile(c.Binding)
	if err == nil && bytes.Contains(text, []byte("\n{{- if has ")) { // a built-in binding template, which supports several releases
		text, err = Fit(c.Tree, string(text))
	}
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	return parseBinding(c.Binding, text)
}

// parseBinding parses a binding and checks that it has the required parts.
func parseBinding(path string, text []byte) (*binding, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	b := &binding{path: path, text: withoutBuildConstraint(text, int(file.Package-file.FileStart)), pkg: file.Name.Name, imports: importsOf(file)}
	b.elects = references(file, b.imports[electionPath], "Of") || callsMethod(file, "Lease")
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
		imported, _ := strconv.Unquote(spec.Path.Value) // already validated by the parser
		if names[imported] = filepath.Base(imported); spec.Name != nil {
			names[imported] = spec.Name.Name
		}
	}
	return names
}

// findTest finds the test that calls Serve. There must be exactly one.
func (b *binding) findTest(file *ast.File, lockstep string) error {
	var tests []string
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && references(f, lockstep, "Serve") {
			tests = append(tests, f.Name.Name)
		}
	}
	if len(tests) != 1 {
		return fmt.Errorf("%s: expected one test (func TestX(t *testing.T)) that calls %s.Serve, found %d", b.path, lockstep, len(tests))
	}
	b.test = tests[0]
	b.runsMain = references(file, lockstep, "Main")
	b.programs = servedPrograms(file, lockstep)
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

// fileName returns the binding's file name in the controller's package.
func (b *binding) fileName() string {
	name, _, _ := strings.Cut(filepath.Base(b.path), ".")
	return "vmreplay_" + strings.TrimSuffix(name, "_test") + "_test.go"
}
