package jsonconv

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// A plan holds what a conversion needs to know about a Go type. apimachinery looks that up again for every field of
// every value.
type plan struct {
	kind   reflect.Kind                 // reflect.Invalid if only apimachinery can convert the type
	custom *value.TypeReflectCacheEntry // set if the type has its own JSON methods
	elem   func() *plan                 // of a pointer, slice or map; a function, because types can be recursive
	fields []*structField               // includes the fields of inlined structs
	byName map[string]*structField
}

type structField struct {
	name      string
	index     []int
	plan      func() *plan
	omitEmpty bool
	isZero    func(reflect.Value) bool // nil without the option omitzero
}

var plans sync.Map // reflect.Type -> *plan

func planOf(t reflect.Type) *plan {
	p, known := plans.Load(t)
	if !known {
		p, _ = plans.LoadOrStore(t, newPlan(t))
	}
	return p.(*plan)
}

func lazyPlan(t reflect.Type) func() *plan {
	return sync.OnceValue(func() *plan { return planOf(t) })
}

func newPlan(t reflect.Type) *plan {
	p := &plan{kind: t.Kind()}
	supported := true
	switch {
	case marshals(t) || unmarshals(t):
		p.custom = value.TypeReflectEntryOf(t)
		supported = marshals(t) && unmarshals(t) && p.kind == reflect.Struct
	case p.kind == reflect.Pointer || p.kind == reflect.Slice:
		p.elem = lazyPlan(t.Elem())
	case p.kind == reflect.Map:
		p.elem = lazyPlan(t.Elem())
		supported = t.Key().Kind() == reflect.String
	case p.kind == reflect.Struct:
		p.byName = map[string]*structField{}
		supported = p.addFields(t, nil)
	}
	if !supported {
		return &plan{}
	}
	return p
}

func marshals(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]())
}

func unmarshals(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

func (p *plan) isPlainStruct() bool { return p.kind == reflect.Struct && p.custom == nil }

// addFields adds the fields of the struct at an index path, and reports whether all of them are supported.
func (p *plan) addFields(t reflect.Type, path []int) bool {
	for i := range t.NumField() {
		supported := p.addField(t.Field(i), append(slices.Clip(path), i))
		if !supported {
			return false
		}
	}
	return true
}

func (p *plan) addField(f reflect.StructField, index []int) bool {
	tag := strings.Split(f.Tag.Get("json"), ",")
	name := tag[0]
	omitZero := slices.Contains(tag[1:], "omitzero")
	if !f.IsExported() || name == "-" || p.byName[name] != nil {
		return false
	}
	if name == "" {
		if !f.Anonymous || omitZero || !planOf(f.Type).isPlainStruct() {
			return false
		}
		return p.addFields(f.Type, index)
	}
	field := &structField{name: name, index: index, plan: lazyPlan(f.Type), omitEmpty: slices.Contains(tag[1:], "omitempty")}
	if omitZero {
		field.isZero = value.OmitZeroFunc(f.Type)
	}
	p.fields = append(p.fields, field)
	p.byName[name] = field
	return true
}

// plainStruct returns the struct to which object points. The plan is nil if there is no supported one.
func plainStruct(object any) (reflect.Value, *plan) {
	pointer := reflect.ValueOf(object)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return reflect.Value{}, nil
	}
	p := planOf(pointer.Type().Elem())
	if !p.isPlainStruct() {
		return reflect.Value{}, nil
	}
	return pointer.Elem(), p
}

// stringMap is the type of labels and annotations, which are converted without reflection.
var stringMap = reflect.TypeFor[map[string]string]()
