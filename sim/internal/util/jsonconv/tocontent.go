package jsonconv

import (
	"encoding/base64"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// ToContent is a faster runtime.DefaultUnstructuredConverter.ToUnstructured.
func ToContent(object any) (map[string]any, error) {
	_, isUnstructured := object.(runtime.Unstructured)
	v, p := plainStruct(object)
	if p != nil && !isUnstructured {
		var e encoder
		content := e.structure(p, v)
		if !e.unsupported {
			return content, nil
		}
	}
	return runtime.DefaultUnstructuredConverter.ToUnstructured(object)
}

// An encoder converts one Go value to content.
type encoder struct {
	unsupported bool // the result is incomplete
}

func (e *encoder) value(p *plan, v reflect.Value) any {
	switch p.kind {
	case reflect.String:
		return v.String()
	case reflect.Bool:
		return v.Bool()
	case reflect.Int, reflect.Int32, reflect.Int64:
		return v.Int()
	case reflect.Float64:
		return v.Float()
	case reflect.Pointer:
		if v.IsNil() {
			return nil
		}
		return e.value(p.elem(), v.Elem())
	case reflect.Slice:
		return e.list(p.elem(), v)
	case reflect.Map:
		return e.mapping(p.elem(), v)
	case reflect.Struct:
		if p.custom != nil {
			return e.custom(p, v)
		}
		return e.structure(p, v)
	}
	e.unsupported = true
	return nil
}

func (e *encoder) custom(p *plan, v reflect.Value) any {
	if number, ok := reflect.TypeAssert[intstr.IntOrString](v); ok && number.Type == intstr.Int {
		return int64(number.IntVal)
	}
	content, err := p.custom.ToUnstructured(v)
	if err != nil {
		e.unsupported = true
	}
	return content
}

func (e *encoder) list(item *plan, v reflect.Value) any {
	if v.IsNil() {
		return nil
	}
	if v.Type().Elem().Kind() == reflect.Uint8 {
		return base64.StdEncoding.EncodeToString(v.Bytes())
	}
	list := make([]any, v.Len())
	for i := range list {
		list[i] = e.value(item, v.Index(i))
	}
	return list
}

func (e *encoder) mapping(item *plan, v reflect.Value) any {
	if v.IsNil() {
		return nil
	}
	content := make(map[string]any, v.Len())
	if v.Type() == stringMap {
		for key, text := range v.Interface().(map[string]string) {
			content[key] = text
		}
		return content
	}
	for entry := v.MapRange(); entry.Next(); {
		content[entry.Key().String()] = e.value(item, entry.Value())
	}
	return content
}

func (e *encoder) structure(p *plan, v reflect.Value) map[string]any {
	present := make([]*structField, 0, 32) // counted first, so that the map never grows
	for _, f := range p.fields {
		if !f.omits(v.FieldByIndex(f.index)) {
			present = append(present, f)
		}
	}
	content := make(map[string]any, len(present))
	for _, f := range present {
		content[f.name] = e.value(f.plan(), v.FieldByIndex(f.index))
	}
	return content
}

func (f *structField) omits(v reflect.Value) bool {
	return f.omitEmpty && isEmpty(v) || f.isZero != nil && f.isZero(v)
}

func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Struct:
		return false
	case reflect.Pointer:
		return v.IsNil()
	case reflect.String, reflect.Slice, reflect.Map, reflect.Array:
		return v.Len() == 0
	}
	return v.IsZero()
}
