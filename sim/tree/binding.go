package tree

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/tree/operator"
)

// lockstepPath is the import path that a binding names. In the tree it stands
// for a copy of the package, a folder in the tree's own module.
const (
	lockstepPath   = "github.com/vmreplay/vmreplay/sim/lockstep"
	lockstepFolder = "vmreplay_lockstep"
)

// A binding is a test file that builds a controller from what lockstep gives it.
type binding struct {
	path string
	text []byte
	// pkg is the name in its package clause; test is the test that serves.
	pkg, test string
	at, end   int // of the import path in text, quotes included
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
		return parseBinding("main_test.go", fmt.Appendf(nil, givenMain, lockstepPath, operator.ProgramName))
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
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, text, 0)
	if err != nil {
		return nil, fmt.Errorf("--binding: %w", err)
	}
	b := &binding{path: path, text: text, pkg: file.Name.Name}
	name := b.findImport(files, file)
	if name == "" {
		return nil, fmt.Errorf("%s: expected an import of %q, found none: a binding calls lockstep.Serve", path, lockstepPath)
	}
	if err := b.findTest(file, name); err != nil {
		return nil, err
	}
	return b, nil
}

// findImport returns the name by which the file calls lockstep.
func (b *binding) findImport(files *token.FileSet, file *ast.File) string {
	for _, spec := range file.Imports {
		if path, err := strconv.Unquote(spec.Path.Value); err != nil || path != lockstepPath {
			continue
		}
		b.at, b.end = files.Position(spec.Path.Pos()).Offset, files.Position(spec.Path.End()).Offset
		if spec.Name != nil {
			return spec.Name.Name
		}
		return "lockstep"
	}
	return ""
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

// speaksOf says whether code speaks of something in lockstep.
func speaksOf(code ast.Node, lockstep, what string) (found bool) {
	ast.Inspect(code, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == what {
			x, ok := s.X.(*ast.Ident)
			found = found || ok && x.Name == lockstep
		}
		return !found
	})
	return found
}

// in is the binding's text for a module: lockstep is a folder of the module. No
// line moves, so the compiler's messages fit the file as it was given.
func (b *binding) in(module string) []byte {
	path := strconv.Quote(module + "/" + lockstepFolder)
	return append(append(append([]byte{}, b.text[:b.at]...), path...), b.text[b.end:]...)
}

// fileName is the name that the binding has in the controller's package.
func (b *binding) fileName() string {
	name, _, _ := strings.Cut(filepath.Base(b.path), ".")
	return "vmreplay_" + strings.TrimSuffix(name, "_test") + "_test.go"
}
