package compat

import (
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// namedType lists a defined type with its exported fields and methods.
func (l *lister) namedType(name string, t *types.Named) {
	p := &typePrinter{lister: l}
	description := "type" + p.typeParams(t.TypeParams()) + " "
	switch u := t.Underlying().(type) {
	case *types.Struct:
		description += "struct"
		l.fields(name, t)
		if types.Comparable(t) {
			l.listing[name+" =="] = "comparable"
		}
	case *types.Interface:
		description += p.interfaceSummary(u)
	default:
		description += p.print(u)
	}
	l.listing[name] = description
	l.unnamedTypes(name, p.unnamed)
	l.methods(name, t)
}

// interfaceSummary names all methods of an interface, so that adding one is a change. An
// interface with an unexported method has no outside implementations and may grow.
func (p *typePrinter) interfaceSummary(t *types.Interface) string {
	if !t.IsMethodSet() {
		return p.print(t)
	}
	var names []string
	for m := range t.Methods() {
		if !m.Exported() {
			return "sealed interface"
		}
		names = append(names, m.Name())
	}
	return "interface{" + strings.Join(names, "; ") + "}"
}

// fields lists the exported fields of a struct type and their JSON names. Fields promoted from
// other modules are left out: the embedded field stands for them.
func (l *lister) fields(name string, t *types.Named) {
	structs := []*types.Struct{t.Underlying().(*types.Struct)}
	for depth := 0; depth < len(structs); depth++ {
		s := structs[depth]
		for i := range s.NumFields() {
			f := s.Field(i)
			if inner := embeddedStruct(f); inner != nil && !slices.Contains(structs, inner) {
				structs = append(structs, inner)
			}
			if selected, _, _ := types.LookupFieldOrMethod(t, true, nil, f.Name()); !f.Exported() || !l.own(f) || selected != f {
				continue
			}
			kind := "field "
			if depth > 0 { // a promoted field, which a composite literal cannot set
				kind = "promoted field "
			}
			l.add(name+"."+f.Name(), kind, f.Type(), "")
			if key, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ","); key != "" && key != "-" {
				l.listing[name+"."+f.Name()+" json"] = key
			}
		}
	}
}

// embeddedStruct returns the struct that f embeds, or nil.
func embeddedStruct(f *types.Var) *types.Struct {
	if !f.Embedded() {
		return nil
	}
	t := f.Type().Underlying()
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem().Underlying()
	}
	s, _ := t.(*types.Struct)
	return s
}

// methods lists the exported methods of a type. It omits methods that are promoted from a type of
// another module, because the embedded field is listed instead.
func (l *lister) methods(name string, t *types.Named) {
	ofValue, all := types.NewMethodSet(t), types.NewMethodSet(types.NewPointer(t))
	if types.IsInterface(t) {
		all = ofValue
	}
	for m := range all.Methods() {
		if !m.Obj().Exported() || !l.own(m.Obj()) && !types.IsInterface(t) {
			continue
		}
		kind := "method "
		if ofValue.Lookup(nil, m.Obj().Name()) == nil {
			kind = "pointer method "
		}
		l.add(name+"."+m.Obj().Name(), kind, m.Type(), "")
	}
}
