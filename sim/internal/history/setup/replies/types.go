package replies

import (
	"cmp"
	"go/ast"
	"go/token"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A goType is a type expression, and the file in which its names are resolved.
type goType struct {
	file  *source.File
	expr  ast.Expr
	place string
}

func (t goType) describe() string {
	if name := source.Name(t.expr); name != "" {
		return name + " (" + t.place + ")"
	}
	return "at " + t.place
}

// decodedTypes returns the types that JSON is decoded into near a request. A function that decodes into an
// interface leaves the type to its caller, so for outer frames the arguments of the call count too.
func (s *Proposer) decodedTypes(near []site) (all []goType) {
	add := func(f site, target ast.Expr) {
		t := s.typeOf(f, target)
		t.place = s.place(target)
		isKnown := func(known goType) bool {
			return known.expr == t.expr || source.Name(t.expr) != "" && source.Name(known.expr) == source.Name(t.expr)
		}
		if t.expr != nil && s.holdsJSON(t) && !slices.ContainsFunc(all, isKnown) {
			all = append(all, t)
		}
	}
	generic := false // an inner function decodes into a value of its caller
	for _, f := range near {
		for _, call := range source.Nodes[*ast.CallExpr](f.Body) {
			switch name := source.Name(call.Fun); {
			case len(call.Args) == 0:
			case name == "Unmarshal" || name == "Decode":
				target := call.Args[len(call.Args)-1]
				generic = generic || source.Name(typeOfVariable(f, target)) == "any"
				add(f, target)
			case f.line != 0 && source.Spans(call, f.line) && (generic || isAddress(call.Args[len(call.Args)-1])):
				add(f, call.Args[len(call.Args)-1])
			}
		}
	}
	return all
}

func isAddress(e ast.Expr) bool {
	address, ok := e.(*ast.UnaryExpr)
	return ok && address.Op == token.AND
}

// holdsJSON reports whether a type is a struct, a list or a map, and not an object of the Kubernetes API.
func (s *Proposer) holdsJSON(t goType) bool {
	switch t := s.underlying(t).expr.(type) {
	case *ast.StructType:
		return !slices.ContainsFunc(t.Fields.List, func(f *ast.Field) bool { return source.Name(f.Type) == "ObjectMeta" })
	case *ast.ArrayType, *ast.MapType:
		return true
	}
	return false
}

// typeOf is like typeOfVariable, and also finds the type of a field, as in &member.status.
func (s *Proposer) typeOf(f site, e ast.Expr) goType {
	if isAddress(e) {
		e = e.(*ast.UnaryExpr).X
	}
	selector, isField := e.(*ast.SelectorExpr)
	if !isField {
		return goType{file: f.file, expr: typeOfVariable(f, e)}
	}
	outer := s.underlying(s.typeOf(f, selector.X))
	if fields, ok := outer.expr.(*ast.StructType); ok {
		for _, field := range fields.Fields.List {
			if slices.ContainsFunc(field.Names, func(n *ast.Ident) bool { return n.Name == selector.Sel.Name }) ||
				len(field.Names) == 0 && source.TypeName(field.Type) == selector.Sel.Name {
				return goType{file: outer.file, expr: withoutPointer(field.Type)}
			}
		}
	}
	return goType{file: f.file}
}

// typeOfVariable returns the declared type of what an expression refers to, without pointers, or nil.
func typeOfVariable(f site, e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.UnaryExpr:
		return typeOfVariable(f, e.X)
	case *ast.CompositeLit:
		return e.Type
	case *ast.CallExpr:
		if name := source.Name(e.Fun); (name == "new" || name == "make") && len(e.Args) > 0 {
			return e.Args[0]
		}
	case *ast.Ident:
		return withoutPointer(declaredType(f, e))
	}
	return nil
}

// declaredType returns the type in the last declaration of a name before its use.
func declaredType(f site, use *ast.Ident) (found ast.Expr) {
	isName := func(e *ast.Ident) bool { return e.Name == use.Name && e.Pos() < use.Pos() }
	for n := range ast.Preorder(f.FuncDecl) {
		switch n := n.(type) {
		case *ast.Field:
			if slices.ContainsFunc(n.Names, isName) {
				found = n.Type
			}
		case *ast.ValueSpec:
			if i := slices.IndexFunc(n.Names, isName); i >= 0 && n.Type != nil {
				found = n.Type
			} else if i >= 0 && i < len(n.Values) && n.End() <= use.Pos() {
				found = typeOfVariable(f, n.Values[i])
			}
		case *ast.AssignStmt:
			for i := range min(len(n.Lhs), len(n.Rhs)) {
				if name, ok := n.Lhs[i].(*ast.Ident); ok && n.Tok == token.DEFINE && isName(name) && n.End() <= use.Pos() {
					found = typeOfVariable(f, n.Rhs[i])
				}
			}
		}
	}
	if _, isInterface := found.(*ast.InterfaceType); isInterface {
		return ast.NewIdent("any")
	}
	return found
}

func withoutPointer(e ast.Expr) ast.Expr {
	if pointer, ok := e.(*ast.StarExpr); ok {
		return pointer.X
	}
	return e
}

// maxDepth limits the nesting of a value, and the length of a chain of type names.
const maxDepth = 8

// underlying follows the names of a type to its definition. It stops at a name that it cannot resolve.
func (s *Proposer) underlying(t goType) goType {
	for range maxDepth {
		t.expr = withoutPointer(t.expr)
		next, found := s.definition(t)
		if !found {
			break
		}
		t = next
	}
	return t
}

func (s *Proposer) definition(t goType) (goType, bool) {
	files, name := s.lookup(t.file, t.expr)
	if _, isLocal := t.expr.(*ast.Ident); isLocal {
		for _, spec := range source.Nodes[*ast.TypeSpec](t.file.File) { // also finds a type that a function declares
			if spec.Name.Name == name {
				return goType{t.file, spec.Type, t.place}, true
			}
		}
	}
	for _, f := range files {
		for _, d := range f.Decls {
			for _, spec := range source.Specs[*ast.TypeSpec](d, token.TYPE) {
				if spec.Name.Name == name {
					return goType{f, spec.Type, t.place}, true
				}
			}
		}
	}
	return t, false
}

// A flavour decides the values about which the source says nothing.
type flavour struct {
	filled bool // numbers are 1 and lists have an item, instead of 0 and none
	idle   bool // no boolean is true
}

var flavours = []flavour{{}, {filled: true}, {idle: true}}

// A builder makes a value of a type.
type builder struct {
	source  *Proposer
	flavour flavour
	usageOf func(field string) usage
	pods    *podBuilder // nil for a reply that every pod gives
	depth   int
	size    int // the number of values so far
}

// maxValues limits the size of a reply.
const maxValues = 300

// value returns a healthy value for a type, or nil to leave a field out. field is the Go name of its field.
func (b *builder) value(t goType, field string) any {
	b.size++
	if b.depth >= maxDepth || b.size > maxValues {
		return nil
	}
	b.depth++
	defer func() { b.depth-- }()
	if known, ok := libraryValues[qualifiedName(withoutPointer(t.expr))]; ok {
		return known(b, field)
	}
	switch u := b.source.underlying(t); e := u.expr.(type) {
	case *ast.StructType:
		return b.object(u, e)
	case *ast.ArrayType:
		if source.Name(e.Elt) == "byte" {
			return nil
		}
		if b.pods != nil {
			if list := b.pods.members(b.usageOf(field), func() any { return b.value(goType{file: u.file, expr: e.Elt}, field) }); list != nil {
				return list
			}
		}
		if item := b.item(u, e.Elt, field); item != nil {
			return []any{item}
		}
		return []any{}
	case *ast.MapType:
		if item := b.item(u, e.Value, field); item != nil {
			return map[string]any{"1": item} // a key that strings and integers accept
		}
		return map[string]any{}
	case *ast.Ident:
		return b.scalar(t, e.Name, field)
	}
	return nil
}

// libraryValues has the values of common types that decode themselves.
var libraryValues = map[string]func(b *builder, field string) any{
	"time.Time":          func(*builder, string) any { return "2030-01-01T00:00:00Z" },
	"null.Bool":          func(b *builder, field string) any { return b.scalar(goType{}, "bool", field) },
	"null.Int":           func(b *builder, field string) any { return b.scalar(goType{}, "int", field) },
	"intstr.IntOrString": func(b *builder, field string) any { return b.scalar(goType{}, "int", field) },
	"json.RawMessage":    func(*builder, string) any { return nil },
}

func qualifiedName(e ast.Expr) string {
	if name, ok := e.(*ast.SelectorExpr); ok {
		return source.Name(name.X) + "." + name.Sel.Name
	}
	return ""
}

func (b *builder) item(in goType, e ast.Expr, field string) any {
	if !b.flavour.filled {
		return nil
	}
	return b.value(goType{file: in.file, expr: e}, field)
}

func (b *builder) object(t goType, e *ast.StructType) any {
	fields := map[string]any{}
	for _, f := range e.Fields.List {
		var tag string
		if f.Tag != nil {
			tag = reflect.StructTag(source.StringOf(f.Tag)).Get("json")
		}
		key, options, _ := strings.Cut(tag, ",")
		of := goType{file: t.file, expr: f.Type}
		if len(f.Names) == 0 && key == "" {
			merge(fields, b.value(of, ""))
		}
		for _, name := range f.Names {
			if key == "-" || !name.IsExported() || strings.Contains(options, "string") {
				continue
			}
			value := b.value(of, name.Name)
			switch value.(type) {
			case bool, int:
			default:
				if value == nil || state.NamesProblem(name.Name) {
					continue
				}
			}
			if key == "" {
				fields[strings.ToLower(name.Name[:1])+name.Name[1:]] = value
			} else {
				fields[key] = value
			}
		}
	}
	return fields
}

// scalar returns a value of a basic type. t is the type as the field names it.
func (b *builder) scalar(t goType, basic, field string) any {
	constants := b.source.constantsOf(t)
	fixed := b.fixed(basic, field, constants)
	if b.pods != nil {
		if e := b.pods.scalar(field, fixed, b.usageOf(field), constants); e != "" {
			return e
		}
	}
	return fixed
}

// fixed returns the value of a basic type that is the same in every pod. constants are those of the field's type.
func (b *builder) fixed(basic, field string, constants []string) any {
	isBad := state.NamesProblem(field)
	switch {
	case basic == "bool":
		return !isBad && !b.flavour.idle
	case basic == "string":
		return b.word(field, constants)
	case strings.HasPrefix(basic, "int"), strings.HasPrefix(basic, "uint"), strings.HasPrefix(basic, "float"):
		if b.flavour.filled && !isBad && !strings.EqualFold(field, "status") && !strings.HasSuffix(field, "Code") { // 0 is the code of success
			return 1
		}
		return 0
	}
	return nil
}

// anyText is the value of a string about which the source says nothing.
const anyText = "ok"

// word returns the text that the code wants in a field, or else the healthiest constant of the field's type.
func (b *builder) word(field string, constants []string) string {
	if wanted := b.usageOf(field).wanted; wanted != "" {
		return wanted
	}
	switch i := slices.IndexFunc(constants, isGoodWord); {
	case len(constants) > 0:
		return cmp.Or(state.Healthiest(constants), constants[max(i, 0)])
	case strings.HasSuffix(field, "Version"):
		return "1.0.0"
	}
	return anyText
}

// constantsOf returns the values of the constants of a named type, in the order of their declaration.
func (s *Proposer) constantsOf(t goType) (all []string) {
	if t.file == nil {
		return nil
	}
	files, name := s.lookup(t.file, withoutPointer(t.expr))
	for _, spec := range constants(files) {
		if name != "string" && source.Name(spec.Type) == name && len(spec.Values) > 0 {
			all = append(all, source.StringOf(spec.Values[0]))
		}
	}
	return all
}
