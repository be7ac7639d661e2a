package jsonconv

import (
	"encoding/base64"
	"reflect"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// FromContent is a faster runtime.DefaultUnstructuredConverter.FromUnstructured.
func FromContent(content map[string]any, object any) error {
	v, p := plainStruct(object)
	if p != nil {
		v.SetZero()
		done := p.setStruct(v, content)
		if done {
			return nil
		}
		v.SetZero()
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(content, object)
}

// set stores content in v, which must be zero. It returns false if apimachinery has to convert the object.
func (p *plan) set(v reflect.Value, content any) bool {
	switch {
	case content == nil:
		return true
	case p.custom != nil:
		return p.setCustom(v, content)
	case p.kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return p.elem().set(v.Elem(), content)
	}
	switch x := content.(type) {
	case string:
		return p.setText(v, x)
	case bool:
		if p.kind == reflect.Bool {
			v.SetBool(x)
			return true
		}
	case int64:
		return p.setInteger(v, x)
	case float64:
		if p.kind == reflect.Float64 {
			v.SetFloat(x)
			return true
		}
	case []any:
		return p.setSlice(v, x)
	case map[string]any:
		if p.kind == reflect.Struct {
			return p.setStruct(v, x)
		}
		return p.setMap(v, x)
	}
	return false
}

// setCustom handles a type with its own JSON methods. The common ones avoid the round trip through JSON text, which a
// CRD would make once for each level of nested lists.
func (p *plan) setCustom(v reflect.Value, content any) bool {
	object, _ := content.(map[string]any)
	switch target := v.Addr().Interface().(type) {
	case *metav1.Time:
		text, _ := content.(string)
		parsed, err := time.Parse(time.RFC3339, text)
		target.Time = parsed.Local()
		return err == nil
	case *apiextensionsv1.JSONSchemaPropsOrArray:
		if object != nil {
			schema := reflect.ValueOf(&target.Schema).Elem()
			return planOf(schema.Type()).set(schema, object)
		}
	}
	err := p.custom.FromUnstructured(reflect.ValueOf(content), v)
	return err == nil
}

func (p *plan) setText(v reflect.Value, text string) bool {
	if p.kind == reflect.String {
		v.SetString(text)
		return true
	}
	if p.kind != reflect.Slice || p.elem().kind != reflect.Uint8 {
		return false
	}
	data, err := base64.StdEncoding.DecodeString(text)
	v.SetBytes(data)
	return err == nil
}

func (p *plan) setInteger(v reflect.Value, n int64) bool {
	switch p.kind {
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt(n)
	case reflect.Float64:
		v.SetFloat(float64(n))
	default:
		return false
	}
	return true
}

func (p *plan) setSlice(v reflect.Value, list []any) bool {
	if p.kind != reflect.Slice || list == nil {
		return false
	}
	v.Set(reflect.MakeSlice(v.Type(), len(list), len(list)))
	for i, item := range list {
		done := p.elem().set(v.Index(i), item)
		if !done {
			return false
		}
	}
	return true
}

func (p *plan) setMap(v reflect.Value, content map[string]any) bool {
	if p.kind != reflect.Map || content == nil {
		return false
	}
	if v.Type() == stringMap {
		return setStringMap(v, content)
	}
	v.Set(reflect.MakeMapWithSize(v.Type(), len(content)))
	key := reflect.New(v.Type().Key()).Elem()
	element := reflect.New(v.Type().Elem()).Elem()
	for name, item := range content {
		element.SetZero()
		done := p.elem().set(element, item)
		if !done {
			return false
		}
		key.SetString(name)
		v.SetMapIndex(key, element)
	}
	return true
}

func setStringMap(v reflect.Value, content map[string]any) bool {
	texts := make(map[string]string, len(content))
	for key, item := range content {
		text, ok := item.(string)
		if !ok {
			return false
		}
		texts[key] = text
	}
	v.Set(reflect.ValueOf(texts))
	return true
}

func (p *plan) setStruct(v reflect.Value, content map[string]any) bool {
	for name, item := range content {
		f := p.byName[name]
		if f == nil {
			continue
		}
		done := f.plan().set(v.FieldByIndex(f.index), item)
		if !done {
			return false
		}
	}
	return true
}
