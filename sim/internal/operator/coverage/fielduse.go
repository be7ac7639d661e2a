package coverage

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A FieldUse says how the code uses one field of a custom resource. The zero value means that this is unknown, as for
// a field whose type a dependency declares.
type FieldUse struct {
	// Name is the field's name in Go, and Declared where it is declared.
	Name     string
	Declared Position
	// Read is the first place that reads the field, and Function the function around that place.
	Read     Position
	Function string
	// Unread reports that no code reads the field, although the code reads other fields of its struct by their names.
	Unread bool
	// DisabledBy is the condition that keeps every read from running. It depends only on how the operator is started.
	DisabledBy string
	// Indexed reports that the code picks an item of the field by a variable.
	Indexed bool
}

// IsUnused reports whether the operator cannot depend on the field, whatever happens in the cluster.
func (u FieldUse) IsUnused() bool { return u.Unread || u.DisabledBy != "" }

// Position returns the line to show for the field.
func (u FieldUse) Position() Position {
	if u.Read.File != "" {
		return u.Read
	}
	return u.Declared
}

// A Fields is an index of the places at which a program reads and sets the fields of its structs.
type Fields struct {
	program *Codebase
	// reads holds the selectors of each field. A selector whose operand has the type of a dependency is held by its
	// name, because it may stand for any field of that name.
	reads map[any][]read
	// sources holds the expressions that give each variable or field its value.
	sources map[types.Object][]ast.Expr
	indexed map[types.Object]bool
	// tagged holds the fields that have a struct tag, and are therefore likely to be encoded.
	tagged []types.Object
	// quoted holds the string literals that may be templates.
	quoted []string
}

// A read is a selector in a block.
type read struct {
	at       token.Pos
	block    *node
	function string
}

// IndexFields returns the index of a program's fields.
func IndexFields(p *Codebase) *Fields {
	x := &Fields{program: p, reads: map[any][]read{}, sources: map[types.Object][]ast.Expr{}, indexed: map[types.Object]bool{}}
	for _, f := range p.files {
		for _, decl := range f.syntax.Decls {
			x.add(f, decl)
		}
	}
	return x
}

func (x *Fields) add(f *file, decl ast.Decl) {
	p, function := x.program, ""
	if d, is := decl.(*ast.FuncDecl); is {
		function = source.FunctionName(d)
	}
	assigned := map[ast.Expr]bool{}
	set := func(target, value ast.Expr) { x.sources[p.object(target)] = append(x.sources[p.object(target)], value) }
	for n := range ast.Preorder(decl) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				assigned[target] = true
				set(target, n.Rhs[min(i, len(n.Rhs)-1)])
			}
		case *ast.ValueSpec:
			for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
				set(n.Names[i], value)
			}
		case *ast.KeyValueExpr:
			assigned[n.Key] = true
			set(n.Key, n.Value)
		case *ast.CallExpr:
			for _, argument := range n.Args {
				if address, is := argument.(*ast.UnaryExpr); is && address.Op == token.AND {
					set(address.X, n)
				}
			}
		case *ast.IndexExpr:
			if _, isLiteral := n.Index.(*ast.BasicLit); !isLiteral {
				x.indexed[p.object(n.X)] = true
			}
		case *ast.Field:
			if n.Tag != nil && len(n.Names) > 0 {
				x.tagged = append(x.tagged, p.object(n.Names[0]))
			}
		case *ast.BasicLit:
			if strings.Contains(n.Value, "{{") {
				x.quoted = append(x.quoted, n.Value)
			}
		case *ast.SelectorExpr:
			var key any = n.Sel.Name
			if field := p.object(n); field != nil {
				key = field
			}
			if !assigned[n] && !strings.Contains(function, "DeepCopy") {
				x.reads[key] = append(x.reads[key], read{n.Pos(), blockAt(f, n.Pos()), function})
			}
		}
	}
}

// blockAt returns the innermost block that begins before a position and does not end before it, or nil.
func blockAt(f *file, at token.Pos) (found *node) {
	for _, n := range f.nodes {
		if n.Start <= at && at < n.End && (found == nil || n.Start >= found.Start) {
			found = n
		}
	}
	return found
}

// Use returns how the code uses the field of a kind that has the given keys in JSON. ran holds the blocks that have run.
func (x *Fields) Use(kind string, keys []string, ran BlockSet) (u FieldUse) {
	fields, siblings := x.resolve(kind, keys)
	if len(fields) == 0 {
		return u
	}
	u.Name, u.Declared = fields[0].Name(), x.program.position(fields[0].Pos())
	reads := slices.Clone(x.reads[u.Name])
	for _, field := range fields {
		reads, u.Indexed = append(slices.Clone(x.reads[field]), reads...), u.Indexed || x.indexed[field]
	}
	if slices.ContainsFunc(x.quoted, func(text string) bool { return strings.Contains(text, "."+u.Name) }) {
		return u
	}
	if len(reads) == 0 { // a struct of which no field is read by name may be encoded or converted as a whole
		u.Unread = slices.ContainsFunc(siblings, func(other *types.Var) bool { return len(x.reads[other]) > 0 }) && !x.isInCopiedBlock(kind, keys)
		return u
	}
	u.Read, u.Function = x.program.position(reads[0].at), reads[0].function
	var guard *ast.IfStmt
	for _, r := range slices.Backward(reads) {
		if guard != nil && guard.Cond.Pos() <= r.at && r.at < guard.Cond.End() {
			continue
		}
		if guard = x.disablingGuard(r.block, u.Name, ran); guard == nil {
			return u
		}
		u.Read, u.Function = x.program.position(r.at), r.function
	}
	u.DisabledBy = types.ExprString(guard.Cond)
	return u
}

// isInCopiedBlock reports whether the code assigns a block around a field to a tagged field of another struct, such as the
// contents of a configuration file. Encoding that struct reads the field without naming it.
func (x *Fields) isInCopiedBlock(kind string, keys []string) bool {
	var blocks []types.Object
	for n := 1; n < len(keys); n++ {
		fields, _ := x.resolve(kind, keys[:n])
		for _, f := range fields {
			blocks = append(blocks, f)
		}
	}
	return slices.ContainsFunc(x.tagged, func(target types.Object) bool {
		return !slices.Contains(blocks, target) &&
			slices.ContainsFunc(x.sources[target], func(value ast.Expr) bool { return slices.Contains(blocks, x.program.object(value)) })
	})
}

// resolve returns the field with the given keys in each version of a kind, and all fields of the structs that have it.
func (x *Fields) resolve(kind string, keys []string) (fields, siblings []*types.Var) {
	for _, f := range x.program.files {
		for _, decl := range f.syntax.Decls {
			for _, spec := range source.Specs[*ast.TypeSpec](decl, token.TYPE) {
				if root := x.program.info.Defs[spec.Name]; root != nil && spec.Name.Name == kind {
					if field, beside := fieldAt(root.Type(), keys); field != nil {
						fields, siblings = append(fields, field), append(siblings, beside...)
					}
				}
			}
		}
	}
	return fields, siblings
}

// fieldAt follows keys from a type, through pointers, lists and maps.
func fieldAt(t types.Type, keys []string) (field *types.Var, siblings []*types.Var) {
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		return fieldAt(u.Elem(), keys)
	case *types.Slice:
		return fieldAt(u.Elem(), keys)
	case *types.Map:
		if len(keys) > 1 {
			return fieldAt(u.Elem(), keys[1:])
		}
	case *types.Struct:
		for i := range u.NumFields() {
			name, _, _ := strings.Cut(reflect.StructTag(u.Tag(i)).Get("json"), ",")
			switch {
			case name == "" && u.Field(i).Embedded():
				field, siblings = fieldAt(u.Field(i).Type(), keys)
			case name == keys[0] && len(keys) > 1:
				return fieldAt(u.Field(i).Type(), keys[1:])
			case name == keys[0] && !u.Field(i).Embedded(): // the code reads an embedded struct without naming it
				return u.Field(i), slices.Collect(u.Fields())
			}
			if field != nil {
				break
			}
		}
	}
	return field, siblings
}

// disablingGuard returns the if statement by which the way that the operator is started switches a block off, or nil.
// A feature that has to be switched on does not count, because its fields are meant to be idle until then.
func (x *Fields) disablingGuard(n *node, field string, ran BlockSet) *ast.IfStmt {
	if n == nil || ran[n.id] {
		return nil
	}
	for n.parent != nil && !ran[n.parent.id] {
		n = n.parent
	}
	guard, isBranch := n.Owner.(*ast.IfStmt)
	switch {
	case n.parent == nil:
		return nil
	case isBranch && !n.Else:
		optsOut := false
		for _, part := range conjuncts(guard.Cond) {
			if x.comparesSetting(part, token.NEQ) {
				optsOut = true
			} else if !slices.ContainsFunc(source.Nodes[*ast.Ident](part), func(id *ast.Ident) bool { return id.Name == field }) {
				return nil
			}
		}
		if optsOut {
			return guard
		}
		return nil
	case n.Owner == nil: // the block follows an early return
		guard, _ = n.parent.last().(*ast.IfStmt)
	}
	if guard != nil && x.comparesSetting(guard.Cond, token.EQL) {
		return guard
	}
	return nil
}

func conjuncts(e ast.Expr) []ast.Expr {
	if both, is := ast.Unparen(e).(*ast.BinaryExpr); is && both.Op == token.LAND {
		return append(conjuncts(both.X), conjuncts(both.Y)...)
	}
	return []ast.Expr{ast.Unparen(e)}
}

// comparesSetting reports whether an expression compares a field that holds a flag with a text other than the flag's
// default. A value that the program detects, assumes or has by default, such as its platform, switches nothing off.
func (x *Fields) comparesSetting(e ast.Expr, operator token.Token) bool {
	comparison, is := ast.Unparen(e).(*ast.BinaryExpr)
	if !is || comparison.Op != operator {
		return false
	}
	text := x.program.constant(comparison.Y)
	setting, _ := x.program.object(comparison.X).(*types.Var)
	if text == "" || setting == nil || !setting.IsField() {
		return false
	}
	byDefault := x.flagDefault(setting)
	return byDefault != nil && x.program.constant(byDefault) != text
}

// flagDefault returns the default of the flag that is the only source of a variable's value, or nil.
func (x *Fields) flagDefault(variable types.Object) ast.Expr {
	for seen := map[types.Object]bool{nil: true}; !seen[variable] && len(x.sources[variable]) == 1; {
		seen[variable] = true
		value := x.sources[variable][0]
		if call, is := value.(*ast.CallExpr); is { // String(name, default, usage) or StringVar(&variable, name, default, usage)
			if name, n := source.Name(call.Fun), len(call.Args); name == "String" && n == 3 || name == "StringVar" && n == 4 {
				return call.Args[n-2]
			}
		}
		variable = x.program.object(value)
	}
	return nil
}
