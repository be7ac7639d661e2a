package fake

import (
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// maxNesting bounds the depth of the structs in a proposed value.
const maxNesting = 3

// result returns an expression of a type that means healthy, or else the type's zero value. name is what the value is
// called.
func (d *draft) result(t types.Type, name string) string {
	if healthy := d.healthy(t, name, nil); healthy != "" {
		return healthy
	}
	switch u := t.Underlying().(type) {
	case *types.Struct, *types.Array:
		return d.typeName(t) + "{}"
	case *types.Basic:
		switch {
		case u.Info()&types.IsBoolean != 0:
			return "false"
		case u.Info()&types.IsString != 0:
			return `""`
		case u.Info()&types.IsNumeric != 0:
			return "0"
		}
	}
	return "nil"
}

// healthy is like result, but returns "" in place of a zero value. outer holds the structs around the value.
func (d *draft) healthy(t types.Type, name string, outer []types.Type) string {
	if len(outer) > 0 && state.NamesProblem(name) || !d.canName(t) {
		return ""
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if u.Info()&types.IsBoolean == 0 {
			return d.healthyConstant(t)
		}
		if !state.NamesProblem(name) && (state.IsReadyFlag(name) || state.IsWorkingWord(name) || strings.HasSuffix(name, "Health")) {
			return "true"
		}
	case *types.Map:
		if len(outer) == 0 { // the caller may add to it
			return d.typeName(t) + "{}"
		}
	case *types.Pointer:
		if fields, isStruct := u.Elem().Underlying().(*types.Struct); isStruct && d.canName(u.Elem()) && canNest(u.Elem(), outer) {
			values := d.fields(fields, append(outer, u.Elem()))
			return "&" + d.typeName(u.Elem()) + "{" + values + "}" // the caller is unlikely to expect nil
		}
	case *types.Struct:
		if !canNest(t, outer) {
			return ""
		}
		if values := d.fields(u, append(outer, t)); values != "" {
			return d.typeName(t) + "{" + values + "}"
		}
	}
	return ""
}

func canNest(t types.Type, outer []types.Type) bool {
	return len(outer) < maxNesting && !slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) })
}

// fields returns the content of a struct literal.
func (d *draft) fields(s *types.Struct, outer []types.Type) string {
	var values []string
	for field := range s.Fields() {
		if !field.Exported() && field.Pkg() != d.pkg {
			continue
		}
		if value := d.healthy(field.Type(), field.Name(), outer); value != "" {
			values = append(values, field.Name()+": "+value)
		}
	}
	if len(values) > 1 {
		return "\n" + strings.Join(values, ",\n") + ",\n"
	}
	return strings.Join(values, "")
}

// healthyConstant returns the constant of a named type that says most clearly that something works, or "". The value
// of a string tells that, and for a number the end of its name, as in Status_SERVING.
func (d *draft) healthyConstant(t types.Type) string {
	named, is := types.Unalias(t).(*types.Named)
	if !is || named.Obj().Pkg() == nil {
		return ""
	}
	var words []string
	byWord := map[string]*types.Const{}
	scope := named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		c, is := scope.Lookup(name).(*types.Const)
		if !is || !types.Identical(c.Type(), t) || !d.canUse(c) || state.MeaningOf(name) == state.Negated {
			continue
		}
		word := strings.TrimPrefix(name[strings.LastIndexByte(name, '_')+1:], named.Obj().Name())
		if c.Val().Kind() == constant.String {
			word = constant.StringVal(c.Val())
		}
		words, byWord[word] = append(words, word), c
	}
	best := state.Healthiest(words)
	if best == "" {
		return ""
	}
	return strings.TrimPrefix(d.qualifier(byWord[best].Pkg())+"."+byWord[best].Name(), ".")
}

// canName reports whether the file can spell a type. It looks at the outermost name only.
func (d *draft) canName(t types.Type) bool {
	switch t := t.(type) {
	case interface{ Obj() *types.TypeName }:
		return d.canUse(t.Obj())
	case *types.Struct: // a literal would have to repeat the whole type
		return false
	}
	return true
}

// canUse reports whether the file can refer to a package-level object.
func (d *draft) canUse(o types.Object) bool {
	if o.Pkg() == nil || o.Pkg() == d.pkg {
		return true
	}
	parent, _, isInternal := strings.Cut("/"+o.Pkg().Path()+"/", "/internal/")
	return o.Exported() && (!isInternal || parent != "" && strings.HasPrefix("/"+d.pkg.Path()+"/", parent+"/"))
}
