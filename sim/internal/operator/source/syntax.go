package source

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"strconv"
	"strings"
)

// Name returns the identifier that a name ends with: "Pod" for both Pod and corev1.Pod. It returns "" for any
// other expression, and for nil.
func Name(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// TypeName is like Name, and also looks through pointers and type arguments: "Typed" for *queue.Typed[T].
func TypeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return TypeName(e.X)
	case *ast.IndexExpr:
		return TypeName(e.X)
	case *ast.IndexListExpr:
		return TypeName(e.X)
	}
	return Name(e)
}

// ValueName is like Name, and names the result of a call after its function: "GetLabels" for pod.GetLabels().
func ValueName(e ast.Expr) string {
	if call, isCall := e.(*ast.CallExpr); isCall {
		return ValueName(call.Fun)
	}
	return Name(e)
}

// FunctionName returns the name of a function as a call stack shows it: "main", "Gear.Size" or "(*Gear).Turn".
// The IDs of findings digest this name, so its form must not change.
func FunctionName(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[")
	if strings.HasPrefix(receiver, "*") {
		receiver = "(" + receiver + ")"
	}
	return receiver + "." + f.Name.Name
}

// StringLiteral returns the value of a string literal. ok is false for any other node.
func StringLiteral(n ast.Node) (value string, ok bool) {
	literal, isLiteral := n.(*ast.BasicLit)
	if !isLiteral || literal.Kind != token.STRING {
		return "", false
	}
	value, err := strconv.Unquote(literal.Value)
	return value, err == nil
}

// StringOf returns the value of a string literal, or "" for any other node.
func StringOf(n ast.Node) string {
	value, _ := StringLiteral(n)
	return value
}

// Nodes returns the nodes of type T at or below root, in source order.
func Nodes[T ast.Node](root ast.Node) (all []T) {
	for n := range ast.Preorder(root) {
		if found, ok := n.(T); ok {
			all = append(all, found)
		}
	}
	return all
}

// Specs returns the specs of a declaration with the given keyword: a ValueSpec for each line of a const or var
// group, or a TypeSpec for each line of a type group. For any other declaration, it returns none.
func Specs[T *ast.ValueSpec | *ast.TypeSpec](d ast.Decl, keyword token.Token) (all []T) {
	if group, isGroup := d.(*ast.GenDecl); isGroup && group.Tok == keyword {
		for _, spec := range group.Specs {
			if typed, ok := spec.(T); ok {
				all = append(all, typed)
			}
		}
	}
	return all
}

// Definitions returns the constants or variables of a declaration that have a value of their own. It leaves out
// "var a, b = pair()" and the constants that repeat the expression of an earlier line.
func Definitions(d ast.Decl) (all []Declaration) {
	for _, keyword := range []token.Token{token.CONST, token.VAR} {
		for _, spec := range Specs[*ast.ValueSpec](d, keyword) {
			if len(spec.Names) != len(spec.Values) {
				continue
			}
			for i, name := range spec.Names {
				all = append(all, Declaration{Name: name.Name, Type: spec.Type, Value: spec.Values[i], IsConstant: keyword == token.CONST})
			}
		}
	}
	return all
}

// A Declaration is one constant or variable, such as Ready in the line: const Ready Phase = "Ready".
type Declaration struct {
	Name string
	// Type is nil if the declaration names none.
	Type, Value ast.Expr
	IsConstant  bool
}

// Functions returns the functions and methods of the file that have a body.
func (f *File) Functions() (all []*ast.FuncDecl) {
	for _, d := range f.Decls {
		if function, ok := d.(*ast.FuncDecl); ok && function.Body != nil {
			all = append(all, function)
		}
	}
	return all
}

// DeclarationAt returns the top-level declaration that covers a line, or nil.
func (f *File) DeclarationAt(line int) ast.Decl {
	for _, d := range f.Decls {
		if Spans(d, line) {
			return d
		}
	}
	return nil
}

// ImportOf returns the path of the package that the file knows by a name, or "". For an import without a name of
// its own, it assumes that the package is named like its folder.
func (f *File) ImportOf(name string) string {
	for _, spec := range f.Imports {
		imported := StringOf(spec.Path)
		local := path.Base(imported)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		if local == name {
			return imported
		}
	}
	return ""
}
