package coverage

import (
	"go/ast"
	"go/types"
	"slices"
)

// A linker finds the functions that an expression may call.
type linker struct {
	*Codebase
	named   []*types.Named           // the program's types, except interfaces
	methods map[string][]*types.Func // their methods, by name
	targets map[types.Object][]*node // the results of resolve
}

// link adds the calls of every block. A reference to a function counts as a call.
func (p *Codebase) link() *linker {
	l := &linker{Codebase: p, methods: map[string][]*types.Func{}, targets: map[types.Object][]*node{}}
	for _, f := range p.files {
		ast.Inspect(f.syntax, l.addType)
	}
	for _, n := range p.nodes {
		n.inspect(func(syntax ast.Node) {
			switch syntax := syntax.(type) {
			case *ast.Ident:
				// Where a local variable or a parameter gets a function, that function is referred to already.
				if used := p.object(syntax); used != nil && !isLocal(used) {
					n.calls = append(n.calls, l.resolve(used)...)
				}
			case *ast.CallExpr:
				n.calls = append(n.calls, l.byName(syntax)...)
			}
		})
	}
	return l
}

func (l *linker) addType(n ast.Node) bool {
	spec, is := n.(*ast.TypeSpec)
	if !is || l.object(spec.Name) == nil {
		return true
	}
	if named, is := l.object(spec.Name).Type().(*types.Named); is && !spec.Assign.IsValid() && !types.IsInterface(named) {
		l.named = append(l.named, named)
		for m := range named.Methods() {
			l.methods[m.Name()] = append(l.methods[m.Name()], m)
		}
	}
	return false
}

func isLocal(o types.Object) bool {
	v, is := o.(*types.Var)
	return is && !v.IsField() && !isGlobal(v)
}

func isGlobal(o types.Object) bool { return o.Pkg() != nil && o.Parent() == o.Pkg().Scope() }

// resolve returns the first blocks of the functions that a name stands for: a function itself, the
// implementations of an interface's method, or what is stored in a variable or field.
func (l *linker) resolve(o types.Object) []*node {
	found, known := l.targets[o]
	if known {
		return found
	}
	l.targets[o] = nil // ends a cycle of assignments
	switch o := o.(type) {
	case *types.Func:
		found = l.entry(o)
		if found == nil {
			found = l.implementations(o)
		}
	case *types.Var:
		for _, value := range l.values.assigned[o] {
			found = append(found, l.stored(o, value)...)
		}
	}
	seen := map[*node]bool{}
	l.targets[o] = slices.DeleteFunc(found, func(n *node) bool {
		repeated := seen[n]
		seen[n] = true
		return repeated
	})
	return l.targets[o]
}

func (p *Codebase) entry(function any) []*node {
	if n := p.entries[function]; n != nil {
		return []*node{n}
	}
	return nil
}

// stored returns the functions that v holds after value is assigned to it.
func (l *linker) stored(v *types.Var, value ast.Expr) (found []*node) {
	holds := holdsFunctions(v.Type())
	_, isLiteral := value.(*ast.FuncLit)
	_, isFunction := l.object(value).(*types.Func)
	if !holds && !isLiteral && !isFunction && !isGlobal(v) {
		return nil
	}
	called := map[types.Object]bool{}
	ast.Inspect(value, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			found = append(found, l.entry(n)...)
			return false
		case *ast.CallExpr:
			called[l.object(n.Fun)] = !holds // a function that returns a function contains it
		case *ast.Ident:
			if o := l.object(n); o != nil && !called[o] && holdsFunctions(o.Type()) {
				found = append(found, l.resolve(o)...)
			}
		}
		return true
	})
	return found
}

// holdsFunctions reports whether t is a function, or a list or map of them.
func holdsFunctions(t types.Type) bool {
	for range 3 { // a type may be its own element
		container, is := t.Underlying().(interface{ Elem() types.Type })
		if !is {
			break
		}
		t = container.Elem()
	}
	_, is := t.Underlying().(*types.Signature)
	return is
}

// implementations returns the methods that a call of an interface's method may run. Types of dependencies are
// unknown, so signatures are compared by their lengths.
func (l *linker) implementations(method *types.Func) (found []*node) {
	receiver := method.Signature().Recv()
	if receiver == nil || method.Pkg() == nil {
		return nil
	}
	required, is := receiver.Type().Underlying().(*types.Interface)
	if !is {
		return nil
	}
	for _, t := range l.named {
		own := matchingMethod(t, method)
		if own != nil && (embedsUnknown(t) || !slices.ContainsFunc(slices.Collect(required.Methods()), func(m *types.Func) bool { return matchingMethod(t, m) == nil })) {
			found = append(found, l.entry(own.Origin())...)
		}
	}
	return found
}

func matchingMethod(t *types.Named, wanted *types.Func) *types.Func {
	member, _, _ := types.LookupFieldOrMethod(t, true, wanted.Pkg(), wanted.Name())
	own, is := member.(*types.Func)
	if !is || own.Signature().Params().Len() != wanted.Signature().Params().Len() || own.Signature().Results().Len() != wanted.Signature().Results().Len() {
		return nil
	}
	return own
}

// embedsUnknown reports whether t embeds a type of a dependency, which may have any method.
func embedsUnknown(t *types.Named) bool {
	fields, is := t.Underlying().(*types.Struct)
	return is && slices.ContainsFunc(slices.Collect(fields.Fields()), func(f *types.Var) bool {
		return f.Embedded() && f.Type() == types.Typ[types.Invalid]
	})
}

// byName resolves a method call on a value of unknown type, such as the result of a type assertion on a
// dependency's interface, if only one of the program's types has such a method.
func (l *linker) byName(call *ast.CallExpr) []*node {
	selector, is := call.Fun.(*ast.SelectorExpr)
	if !is || l.object(selector) != nil {
		return nil
	}
	candidates := l.methods[selector.Sel.Name]
	switch receiver := l.object(selector.X).(type) {
	case *types.PkgName:
		return nil
	case *types.Var:
		if receiver.Type() != types.Typ[types.Invalid] || receiver.Kind() != types.LocalVar {
			return nil // its type is declared, and belongs to a dependency
		}
	}
	if len(candidates) != 1 || candidates[0].Signature().Params().Len() != len(call.Args) {
		return nil
	}
	return l.entry(candidates[0])
}
