package execute

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A typeCheck is a place at which the user's source asks whether a value has a type of a real socket, and goes on either way.
// A simulated connection has its own type, so it silently takes the other branch there. An assertion that panics is not among
// these, because the binary reports it when it happens.
type typeCheck struct {
	// typeName is a text such as *net.TCPConn, and place has a line and a file that is relative to the module.
	typeName, place string
	// test names the Go test in whose function the check is written, or is "".
	test string
	// isInTestedPackage is false for a check in a package that the tested one imports.
	isInTestedPackage bool
}

// anySocket is the interface that every real connection implements, whatever its type.
const anySocket = "syscall.Conn"

// affects reports whether the check may have seen a connection of a test with some remarks. A connection that a library has made
// reaches the user's code only through a callback, so it counts only for the package that is tested.
func (c typeCheck) affects(test wire.Test, remarks []wire.Remark) bool {
	topLevel, _, _ := strings.Cut(test.Name, "/")
	if c.test != "" && test.Kind == wire.GoTest && c.test != topLevel {
		return false
	}
	return slices.ContainsFunc(remarks, func(r wire.Remark) bool {
		comesByCallback := r.Kind == wire.LibraryConn && c.isInTestedPackage
		isSeen := r.Kind == wire.OwnConn || comesByCallback
		hasCheckedType := c.typeName == r.Subject || c.typeName == anySocket
		return isSeen && hasCheckedType
	})
}

// withTypeChecks adds a remark for each check that may have seen one of a test's connections.
func (p *progress) withTypeChecks(test wire.Test, remarks []wire.Remark) []wire.Remark {
	hasConnection := slices.ContainsFunc(remarks, func(r wire.Remark) bool { return r.Kind == wire.OwnConn || r.Kind == wire.LibraryConn })
	if !hasConnection {
		return remarks
	}
	all := slices.Clone(remarks)
	for _, c := range p.typeChecks() {
		if c.affects(test, remarks) {
			all = withRemark(all, wire.Remark{Kind: wire.ConnTypeCheck, Subject: "for " + c.typeName + " at " + c.place})
		}
	}
	return all
}

// knownTypeChecks holds the function of typeChecksOf for each binary and folder, so that a search reads the source only once.
var knownTypeChecks sync.Map

// typeChecksOf returns a function that finds the checks of a suite at its first call. Most suites never need it.
func typeChecksOf(c *suite.Invocation) func() []typeCheck {
	dir := userfile.Absolute(filepath.Clean(c.Dir))
	find := sync.OnceValue(func() []typeCheck { return findTypeChecks(dir) })
	known, _ := knownTypeChecks.LoadOrStore([2]string{c.Binary, dir}, find)
	return known.(func() []typeCheck)
}

// findTypeChecks reads a package with its tests, and the packages of its module that they import. It reads the files of all
// platforms and build tags, because it does not know those of the binary.
func findTypeChecks(tested string) (checks []typeCheck) {
	module := suite.ModuleOf(tested)
	folders := []string{tested}
	for i := 0; i < len(folders); i++ {
		isTested := i == 0
		for _, path := range goFilesIn(folders[i], isTested) {
			text, _ := os.ReadFile(path) // a file that is gone has no imports
			imports := importsOf(text)
			for imported := range imports {
				rest, isOwn := strings.CutPrefix(imported+"/", module.Path+"/")
				if folder := filepath.Join(module.Dir, rest); isOwn && !slices.Contains(folders, folder) {
					folders = append(folders, folder)
				}
			}
			if imports["net"] != "" || imports["syscall"] != "" {
				file := sourceFile{name: module.Relative(path), imports: imports, isInTestedPackage: isTested}
				checks = append(checks, file.typeChecksIn(text)...)
			}
		}
	}
	slices.SortStableFunc(checks, func(a, b typeCheck) int { return strings.Compare(a.place, b.place) })
	return checks
}

func goFilesIn(folder string, withTests bool) (paths []string) {
	entries, _ := os.ReadDir(folder) // the import may belong to a nested module, or the binary may come from another machine
	for _, e := range entries {
		isLeftOut := !withTests && strings.HasSuffix(e.Name(), "_test.go")
		if filepath.Ext(e.Name()) == ".go" && !isLeftOut {
			paths = append(paths, filepath.Join(folder, e.Name()))
		}
	}
	return paths
}

// importsOf maps the import paths of a file to the last elements of those paths, or to the names that the file has chosen.
func importsOf(text []byte) map[string]string {
	names := map[string]string{}
	header, _ := goparse.Header(text) // the tree has what the parser could read
	for _, spec := range header.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // a broken path leads nowhere
		names[path] = filepath.Base(path)
		if spec.Name != nil {
			names[path] = spec.Name.Name
		}
	}
	return names
}

// A sourceFile is a file of the user's.
type sourceFile struct {
	name string
	// imports is the result of importsOf.
	imports           map[string]string
	isInTestedPackage bool
}

func (f sourceFile) typeChecksIn(text []byte) (checks []typeCheck) {
	positions := token.NewFileSet()
	tree, _ := goparse.File(positions, f.name, text) // the tree has what the parser could read
	for _, declaration := range tree.Decls {
		for node := range ast.Preorder(declaration) {
			for _, checked := range typesCheckedBy(node) {
				name := f.socketType(checked)
				if name == "" {
					continue
				}
				place := fmt.Sprintf("%s:%d", f.name, positions.Position(checked.Pos()).Line)
				checks = append(checks, typeCheck{typeName: name, place: place, test: f.testOf(declaration), isInTestedPackage: f.isInTestedPackage})
			}
		}
	}
	return checks
}

// typesCheckedBy returns the types of a type switch, or that of an assertion with two results.
func typesCheckedBy(node ast.Node) (types []ast.Expr) {
	var results int
	var values []ast.Expr
	switch node := node.(type) {
	case *ast.TypeSwitchStmt:
		for _, statement := range node.Body.List {
			if clause, isClause := statement.(*ast.CaseClause); isClause {
				types = append(types, clause.List...)
			}
		}
		return types
	case *ast.AssignStmt:
		results = len(node.Lhs)
		values = node.Rhs
	case *ast.ValueSpec:
		results = len(node.Names)
		values = node.Values
	}
	if results != 2 || len(values) != 1 {
		return nil
	}
	if assertion, isAssertion := ast.Unparen(values[0]).(*ast.TypeAssertExpr); isAssertion {
		return []ast.Expr{assertion.Type}
	}
	return nil
}

// socketType returns the name of a type if it is anySocket or a pointer to a type of package net, and otherwise "".
func (f sourceFile) socketType(checked ast.Expr) string {
	if f.nameIn("syscall", checked) == "Conn" {
		return anySocket
	}
	pointer, isPointer := ast.Unparen(checked).(*ast.StarExpr)
	if !isPointer {
		return ""
	}
	if name := f.nameIn("net", pointer.X); name != "" {
		return "*net." + name
	}
	return ""
}

// nameIn returns T if an expression is the name T of an imported package, and otherwise "".
func (f sourceFile) nameIn(importPath string, e ast.Expr) string {
	switch named := ast.Unparen(e).(type) {
	case *ast.Ident:
		if f.imports[importPath] == "." {
			return named.Name
		}
	case *ast.SelectorExpr:
		if pkg, isName := named.X.(*ast.Ident); isName && pkg.Name == f.imports[importPath] {
			return named.Sel.Name
		}
	}
	return ""
}

// testOf returns the name of the Go test that a declaration is, or "".
func (f sourceFile) testOf(declaration ast.Decl) string {
	function, isFunction := declaration.(*ast.FuncDecl)
	if !isFunction || function.Recv != nil || !strings.HasSuffix(f.name, "_test.go") {
		return ""
	}
	name := function.Name.Name
	if name == "TestMain" || !strings.HasPrefix(name, "Test") {
		return ""
	}
	return name
}
