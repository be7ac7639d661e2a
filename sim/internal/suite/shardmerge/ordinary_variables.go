package shardmerge

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// variablesInTestFiles returns the variables that the test files of a folder look up by a literal or a constant. An ordinary
// test tells nothing about its reads: go test keeps the test log to itself, and caches no result under another launcher.
func variablesInTestFiles(dir string) (names []string) {
	constants := map[string]ast.Expr{}
	var arguments []ast.Expr
	entries, _ := os.ReadDir(dir) // go test reports a folder that cannot be read
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".go") {
			continue
		}
		file, _ := goparse.Read(token.NewFileSet(), filepath.Join(dir, entry.Name())) // the tree has what the parser could read
		if file == nil {
			continue
		}
		addConstants(constants, file)
		if strings.HasSuffix(entry.Name(), "_test.go") {
			arguments = append(arguments, lookupsIn(file)...)
		}
	}
	for _, argument := range arguments {
		if identifier, isNamed := argument.(*ast.Ident); isNamed {
			argument = constants[identifier.Name]
		}
		if literal, isLiteral := argument.(*ast.BasicLit); isLiteral && literal.Kind == token.STRING {
			name, _ := strconv.Unquote(literal.Value) // a bad literal gives no name
			names = append(names, name)
		}
	}
	return names
}

// addConstants adds the values of the constants that a file declares at its top level.
func addConstants(constants map[string]ast.Expr, file *ast.File) {
	for _, declaration := range file.Decls {
		group, isGroup := declaration.(*ast.GenDecl)
		if !isGroup || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			if values, isValues := spec.(*ast.ValueSpec); isValues && len(values.Values) == len(values.Names) {
				for i, name := range values.Names {
					constants[name.Name] = values.Values[i]
				}
			}
		}
	}
}

// lookupsIn returns the arguments of the calls of os.Getenv and os.LookupEnv, under any name of that package.
func lookupsIn(file *ast.File) (arguments []ast.Expr) {
	for node := range ast.Preorder(file) {
		call, isCall := node.(*ast.CallExpr)
		if !isCall || len(call.Args) != 1 {
			continue
		}
		function, isSelector := call.Fun.(*ast.SelectorExpr)
		if isSelector && slices.Contains([]string{"Getenv", "LookupEnv"}, function.Sel.Name) {
			arguments = append(arguments, call.Args[0])
		}
	}
	return arguments
}
