package layout

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

// findingLiterals returns the composite literals in a file that make a finding.Finding, also as elements of a slice
// or a map.
func findingLiterals(file *ast.File) (all []*ast.CompositeLit) {
	names := map[string]bool{}
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		if imported != simPath+"/internal/finding" {
			continue
		}
		if spec.Name != nil {
			imported = spec.Name.Name
		}
		names[path.Base(imported)] = true
	}
	var visit func(value, implied ast.Expr)
	visit = func(value, implied ast.Expr) {
		if pair, is := value.(*ast.KeyValueExpr); is {
			value = pair.Value
		}
		literal, is := value.(*ast.CompositeLit)
		if !is || implied != nil && literal.Type != nil { // ast.Inspect reaches a literal that names its type
			return
		}
		typ := cmp.Or(literal.Type, implied)
		if pointer, is := typ.(*ast.StarExpr); is {
			typ = pointer.X
		}
		var element ast.Expr
		switch typ := typ.(type) {
		case *ast.SelectorExpr:
			if from, is := typ.X.(*ast.Ident); is && names[from.Name] && typ.Sel.Name == "Finding" {
				all = append(all, literal)
			}
		case *ast.ArrayType:
			element = typ.Elt
		case *ast.MapType:
			element = typ.Value
		}
		for _, value := range literal.Elts {
			visit(value, cmp.Or(element, ast.Expr(&ast.BadExpr{})))
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, is := n.(*ast.CompositeLit); is {
			visit(literal, nil)
		}
		return true
	})
	return all
}

func TestOnlyPackageFindingMakesFindings(t *testing.T) {
	files := token.NewFileSet()
	sample := `package p; import s "` + simPath + `/internal/finding"; var a, b, c, d = &s.Finding{}, []*s.Finding{{}}, []s.Finding{}, s.Report{}`
	if file, err := parser.ParseFile(files, "", sample, 0); err != nil || len(findingLiterals(file)) != 2 {
		t.Fatalf("want two literals to be found in %s: %v", sample, err)
	}
	err := filepath.WalkDir(simDir, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "testdata" {
			return fs.SkipDir
		}
		if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, literal := range findingLiterals(file) {
			t.Errorf("%s makes a Finding: pass the evidence to finding.New instead", files.Position(literal.Pos()))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
