package compat

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// A typePrinter prints the types in one API item. It omits details that do not affect
// compatibility: the names of parameters and type parameters, aliases, and the package that a type
// is declared in.
type typePrinter struct {
	*lister
	unnamed []*types.Named // types of the module without an exported name, printed as _1, _2, ...
}

func (p *typePrinter) print(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return p.named(t)
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte and uint8 are one type
	case *types.TypeParam:
		return fmt.Sprintf("T%d", t.Index())
	case *types.Pointer:
		return "*" + p.print(t.Elem())
	case *types.Slice:
		return "[]" + p.print(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), p.print(t.Elem()))
	case *types.Map:
		return "map[" + p.print(t.Key()) + "]" + p.print(t.Elem())
	case *types.Chan:
		return map[types.ChanDir]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + p.print(t.Elem())
	case *types.Signature:
		return "func" + p.signature(t)
	case *types.Struct:
		var fields []string
		for f := range t.Fields() {
			fields = append(fields, f.Name()+" "+p.print(f.Type()))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		return p.interfaceLiteral(t)
	case *types.Union:
		var terms []string
		for term := range t.Terms() {
			terms = append(terms, map[bool]string{true: "~"}[term.Tilde()]+p.print(term.Type()))
		}
		return strings.Join(terms, " | ")
	default:
		return t.String()
	}
}

func (p *typePrinter) named(t *types.Named) string {
	o := t.Obj()
	name := p.names[o]
	switch {
	case name != "":
	case o.Pkg() == nil:
		name = o.Name()
	case !p.own(o):
		name = o.Pkg().Path() + "." + o.Name()
	default:
		if !slices.Contains(p.unnamed, t.Origin()) {
			p.unnamed = append(p.unnamed, t.Origin())
		}
		name = fmt.Sprintf("_%d", slices.Index(p.unnamed, t.Origin())+1)
	}
	var args []string
	for arg := range t.TypeArgs().Types() {
		args = append(args, p.print(arg))
	}
	return name + bracketed(args)
}

func (p *typePrinter) signature(t *types.Signature) string {
	params, results := p.tuple(t.Params()), p.tuple(t.Results())
	if last := len(params) - 1; t.Variadic() {
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	text := p.typeParams(t.TypeParams()) + "(" + strings.Join(params, ", ") + ")"
	switch len(results) {
	case 0:
		return text
	case 1:
		return text + " " + results[0]
	}
	return text + " (" + strings.Join(results, ", ") + ")"
}

func (p *typePrinter) interfaceLiteral(t *types.Interface) string {
	if t.Empty() {
		return "any"
	}
	var parts []string
	for m := range t.Methods() {
		parts = append(parts, m.Name()+p.signature(m.Signature()))
	}
	if !t.IsMethodSet() {
		for embedded := range t.EmbeddedTypes() {
			parts = append(parts, p.print(embedded))
		}
	}
	return "interface{" + strings.Join(parts, "; ") + "}"
}

func (p *typePrinter) tuple(t *types.Tuple) (all []string) {
	for v := range t.Variables() {
		all = append(all, p.print(v.Type()))
	}
	return all
}

func (p *typePrinter) typeParams(list *types.TypeParamList) string {
	var all []string
	for t := range list.TypeParams() {
		all = append(all, p.print(t)+" "+p.print(t.Constraint()))
	}
	return bracketed(all)
}

func bracketed(items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(items, ", ") + "]"
}
