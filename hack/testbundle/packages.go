package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A goPackage is a package with tests. The exported fields are those of "go list".
type goPackage struct {
	ImportPath, Name, Dir     string
	TestGoFiles, XTestGoFiles []string
	Deps                      []string
	Module                    struct{ Path string }

	// folder is relative to the root of the module, and testDeps are the packages in the test binary.
	folder   string
	testDeps []string
}

func listPackages(root, overlay string) (all []*goPackage, _ error) {
	list := exec.Command("go", "list", "-test", "-overlay="+overlay, "-json=ImportPath,Name,Dir,TestGoFiles,XTestGoFiles,Deps,Module", "./...")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	byPath := map[string]*goPackage{}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		p := &goPackage{}
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		byPath[p.ImportPath] = p
		if path, isBinary := strings.CutSuffix(p.ImportPath, ".test"); isBinary { // it follows its package
			tested := byPath[path]
			tested.folder = strings.TrimPrefix(path, tested.Module.Path+"/")
			for _, dep := range p.Deps {
				dep, _, _ = strings.Cut(dep, " ") // "path [tested.test]" is compiled again for this binary
				tested.testDeps = append(tested.testDeps, dep)
			}
			all = append(all, tested)
		}
	}
	return all, nil
}

// A member is a package whose tests run in the binary of a host.
type member struct {
	*goPackage
	host  string
	files []*testFile
}

// standalone lists the packages that keep their own binary although nothing in their syntax asks for that.
var standalone = []string{
	"docs", "fixtures", // an edit of a page would run a whole bundle again
	"sim/conformance",                         // its tests read files while the binary starts, in the folder of the host
	"sim/lockstep", "sim/lockstep/replaytest", // they embed or rebuild the Go files of their folders
	"sim/tree", "sim/tree/goroot", // their tests take long, and few edits change the result
}

// asMember returns nil if the package keeps its own test binary.
func (p *goPackage) asMember(rules []rule) (*member, error) {
	i := slices.IndexFunc(rules, func(r rule) bool { return slices.Contains(p.testDeps, r.dependency) })
	if i < 0 || p.Name == "main" || slices.Contains(standalone, p.folder) || !mayImport(rules[i].host, p.folder) {
		return nil, nil
	}
	m := &member{goPackage: p, host: rules[i].host}
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		f, err := parseTestFile(filepath.Join(p.Dir, name))
		if err != nil || f.needsOwnBinary {
			return nil, err
		}
		f.external = slices.Contains(p.XTestGoFiles, name)
		m.files = append(m.files, f)
	}
	return m, nil
}

// externalFolder returns the folder for the member's package with the suffix _test. That is the import path that "go test"
// uses too, unless a package with that path could not import the member's own internal packages.
func (m *member) externalFolder() string {
	if slices.ContainsFunc(m.testDeps, func(dep string) bool { return strings.HasPrefix(dep, m.ImportPath+"/internal/") }) {
		return m.folder + "/" + m.Name + "_test"
	}
	return m.folder + "_test"
}

// mayImport applies Go's rule for internal packages to two folders of one module.
func mayImport(importer, folder string) bool {
	i := strings.LastIndex("/"+folder+"/", "/internal/")
	return i < 0 || strings.HasPrefix(importer+"/", folder[:i])
}

// A testFile is a parsed _test.go file.
type testFile struct {
	name string
	text []byte
	// external reports that the file belongs to the package with the suffix _test.
	external bool
	// tests and fuzzTargets are the names of functions, and examples are those with an expected output.
	tests, fuzzTargets []string
	examples           []*doc.Example
	// flagCalls are the offsets of the calls that define a flag, such as flag.Bool.
	flagCalls []int
	// needsOwnBinary reports that the file has a TestMain, or that its tests copy or inspect their own binary.
	needsOwnBinary bool
}

func parseTestFile(path string) (*testFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, path, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	f := &testFile{name: filepath.Base(path), text: text}
	f.examples = slices.DeleteFunc(doc.Examples(syntax), func(e *doc.Example) bool { return e.Output == "" && !e.EmptyOutput })
	ast.Inspect(syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil {
				f.addFunction(n.Name.Name)
			}
		case *ast.SelectorExpr:
			switch qualifier, _ := n.X.(*ast.Ident); {
			case qualifier == nil:
			case qualifier.Name == "os" && n.Sel.Name == "Executable":
				f.needsOwnBinary = true
			case qualifier.Name == "flag" && slices.Contains(flagTypes, n.Sel.Name):
				f.flagCalls = append(f.flagCalls, positions.Position(n.Pos()).Offset)
			}
		}
		return true
	})
	return f, nil
}

var flagTypes = []string{"Bool", "Duration", "Float64", "Int", "Int64", "String", "Uint", "Uint64"}

func (f *testFile) addFunction(name string) {
	switch {
	case name == "TestMain" && f.name == "bench_test.go": // it only tunes the runtime for benchmarks
	case name == "TestMain":
		f.needsOwnBinary = true
	case strings.HasPrefix(name, "Fuzz"):
		f.fuzzTargets = append(f.fuzzTargets, name)
	case strings.HasPrefix(name, "Test"):
		f.tests = append(f.tests, name)
	}
}
