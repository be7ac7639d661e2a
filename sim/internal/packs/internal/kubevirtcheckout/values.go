package kubevirtcheckout

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// maxReferences bounds a chain of names that are defined by other names. Only code that does not compile has a cycle.
const maxReferences = 32

// A valueReader computes the values of Go expressions in a checkout, without running its code. It understands literals,
// names and the concatenation of strings, and refuses anything else.
type valueReader struct {
	dir      string
	packages map[string][]*source.File // by folder
	schemas  map[string]any            // see schemaOf
}

// A valueScope is the place of an expression. function is nil outside a function.
type valueScope struct {
	*valueReader
	file       *source.File
	function   *ast.FuncDecl
	references int
}

// filesIn returns the files of the package in a folder.
func (r *valueReader) filesIn(folder string) []*source.File {
	if _, known := r.packages[folder]; !known {
		r.packages[folder] = source.Read(source.Package(folder)...)
	}
	return r.packages[folder]
}

// filesOf returns the files of an imported package, or none if the checkout does not contain the package.
func (r *valueReader) filesOf(importPath string) []*source.File {
	if own, isOwn := strings.CutPrefix(importPath, source.ModulePath(r.dir)+"/"); isOwn {
		return r.filesIn(filepath.Join(r.dir, own))
	}
	if staged := r.filesIn(filepath.Join(r.dir, "staging", "src", importPath)); len(staged) > 0 {
		return staged
	}
	return r.filesIn(filepath.Join(r.dir, "vendor", importPath))
}

// value returns a string, a bool, a []any, or a map[string]any for a struct or a map.
func (s valueScope) value(e ast.Expr) (any, error) {
	if text, isText := source.StringLiteral(e); isText {
		return text, nil
	}
	switch e := e.(type) {
	case *ast.Ident:
		return s.named(e)
	case *ast.SelectorExpr:
		return s.selected(e)
	case *ast.CompositeLit:
		return s.composite(e)
	case *ast.CallExpr:
		return s.result(e)
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			return s.value(e.X)
		}
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return s.concatenation(e)
		}
	}
	return nil, s.unknown(e)
}

func (s valueScope) unknown(e ast.Expr) error {
	return fmt.Errorf("%s: expected a literal, or a name that the checkout defines as one, found %s", s.position(e), types.ExprString(e))
}

func (s valueScope) position(n ast.Node) string {
	return fmt.Sprintf("%s:%d", s.file.Path, source.Line(n.Pos()))
}

func (s valueScope) named(name *ast.Ident) (any, error) {
	if name.Name == "true" || name.Name == "false" {
		return name.Name == "true", nil
	}
	assigned := s.assignedTo(name.Name)
	switch {
	case len(assigned) == 0:
		return s.declared(s.filesIn(filepath.Dir(s.file.Path)), name)
	case len(assigned) > 1 || s.references == maxReferences:
		return nil, s.unknown(name)
	}
	s.references++
	return s.value(assigned[0])
}

// assignedTo returns the values that the function assigns to a variable.
func (s valueScope) assignedTo(variable string) (all []ast.Expr) {
	if s.function == nil {
		return nil
	}
	for _, assignment := range source.Nodes[*ast.AssignStmt](s.function) {
		if len(assignment.Lhs) == 1 && types.ExprString(assignment.Lhs[0]) == variable {
			all = append(all, assignment.Rhs[0])
		}
	}
	return all
}

// declared returns the value of a constant or variable of the package that consists of files.
func (s valueScope) declared(files []*source.File, name ast.Expr) (any, error) {
	for _, file := range files {
		for _, declaration := range file.Decls {
			for _, d := range source.Definitions(declaration) {
				if d.Name == source.Name(name) && s.references < maxReferences {
					return valueScope{valueReader: s.valueReader, file: file, references: s.references + 1}.value(d.Value)
				}
			}
		}
	}
	return nil, s.unknown(name)
}

// selected returns a name of another package, or a field of a struct.
func (s valueScope) selected(e *ast.SelectorExpr) (any, error) {
	for _, imported := range s.file.Imports {
		importPath := source.StringOf(imported.Path)
		name := path.Base(importPath)
		if imported.Name != nil {
			name = imported.Name.Name
		}
		if name == types.ExprString(e.X) {
			return s.declared(s.filesOf(importPath), e)
		}
	}
	whole, err := s.value(e.X)
	if err != nil {
		return nil, err
	}
	fields, _ := whole.(map[string]any)
	if field, has := fields[e.Sel.Name]; has {
		return field, nil
	}
	return nil, s.unknown(e)
}

func (s valueScope) composite(literal *ast.CompositeLit) (any, error) {
	items, fields := []any{}, map[string]any{}
	for _, element := range literal.Elts {
		key := ""
		if pair, isPair := element.(*ast.KeyValueExpr); isPair {
			key, element = source.Name(pair.Key)+source.StringOf(pair.Key), pair.Value
		}
		if onlyForPeople[key] {
			continue
		}
		value, err := s.value(element)
		if err != nil {
			return nil, err
		}
		if key == "" {
			items = append(items, value)
		} else {
			fields[key] = value
		}
	}
	if _, isList := literal.Type.(*ast.ArrayType); isList || len(items) > 0 {
		return items, nil
	}
	return fields, nil
}

// onlyForPeople names the fields of a CRD that no controller depends on. Their values need not be literals.
var onlyForPeople = map[string]bool{"DeprecationWarning": true, "AdditionalPrinterColumns": true}

func (s valueScope) concatenation(e *ast.BinaryExpr) (any, error) {
	joined := ""
	for _, operand := range []ast.Expr{e.X, e.Y} {
		value, err := s.value(operand)
		if err != nil {
			return nil, err
		}
		text, isText := value.(string)
		if !isText {
			return nil, s.unknown(e)
		}
		joined += text
	}
	return joined, nil
}

// result returns the result of a function of the same file that has no parameters, and only returns a value or a copy
// of a slice.
func (s valueScope) result(call *ast.CallExpr) (any, error) {
	for _, f := range s.file.Functions() {
		isCalled := source.FunctionName(f) == types.ExprString(call.Fun) && len(call.Args) == 0
		if returned := returnedBy(f); isCalled && returned != nil && s.references < maxReferences {
			return valueScope{s.valueReader, s.file, f, s.references + 1}.value(returned)
		}
	}
	return nil, s.unknown(call)
}

// returnedBy returns x if the body of a function is "return x" or "y := make(...); copy(y, x); return y", or else nil.
func returnedBy(f *ast.FuncDecl) ast.Expr {
	const copying = 3 // statements
	body := f.Body.List
	returns := source.Nodes[*ast.ReturnStmt](f)
	switch {
	case len(returns) != 1 || len(returns[0].Results) != 1:
		return nil
	case len(body) == 1:
		return returns[0].Results[0]
	case len(body) != copying:
		return nil
	}
	for _, call := range source.Nodes[*ast.CallExpr](body[1]) {
		if source.Name(call.Fun) == "copy" && len(call.Args) == 2 && source.Name(call.Args[0]) == source.Name(returns[0].Results[0]) {
			return call.Args[1]
		}
	}
	return nil
}
