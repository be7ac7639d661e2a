package codec

import (
	"bytes"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// maxDepth is the depth down to which an object is divided into parts. It separates the template of a
// workload from its replicas, and the labels of a list's item from its resourceVersion.
const maxDepth = 3

// A partKey identifies the text and the Go type of a part of an object.
type partKey struct {
	memo.Hash
	reflect.Type
}

// parts holds decoded parts. They are shared by the cached objects, and never modified.
var parts memo.Memo[partKey, reflect.Value]

// fillStruct decodes the members of a JSON object into a zero struct.
func fillStruct(v reflect.Value, fields map[string][]int, members []member, depth int) error {
	for _, m := range members {
		if index, known := fields[string(m.name)]; known {
			if err := fill(v.FieldByIndex(index), m.value, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// fill decodes a JSON value into a zero Go value.
func fill(v reflect.Value, text []byte, depth int) error {
	switch target := v.Addr().Interface().(type) {
	case *string:
		if text[0] == '"' && bytes.IndexByte(text, '\\') < 0 && utf8.Valid(text) {
			*target = string(text[1 : len(text)-1])
			return nil
		}
	case *runtime.RawExtension:
		return target.UnmarshalJSON(text)
	}
	part, err := parts.Get(partKey{memo.Text(text), v.Type()}, func() (reflect.Value, error) {
		part := reflect.New(v.Type()).Elem()
		return part, decodePart(part, text, depth)
	})
	v.Set(part)
	return err
}

func decodePart(v reflect.Value, text []byte, depth int) error {
	if fields := fieldsOf(v.Type()); fields != nil && depth < maxDepth {
		if members, ok := membersOf(text); ok {
			return fillStruct(v, fields, members, depth)
		}
	}
	return utiljson.Unmarshal(text, v.Addr().Interface())
}

var structFields sync.Map // reflect.Type -> map[string][]int

// fieldsOf returns the index of each field of a struct by its JSON name. It returns nil for any other
// type, and for a struct that is not simply decoded field by field.
func fieldsOf(t reflect.Type) map[string][]int {
	if t.Kind() != reflect.Struct {
		return nil
	}
	known, ok := structFields.Load(t)
	if !ok {
		fields := map[string][]int{}
		if !addFields(fields, t, nil) {
			fields = nil
		}
		known, _ = structFields.LoadOrStore(t, fields)
	}
	return known.(map[string][]int)
}

func addFields(fields map[string][]int, t reflect.Type, above []int) (ok bool) {
	pointer := reflect.PointerTo(t)
	if t.Kind() != reflect.Struct || pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return false
	}
	for i := range t.NumField() {
		f, index := t.Field(i), append(slices.Clip(above), i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case !f.IsExported():
			return false
		case f.Anonymous && name == "":
			if !addFields(fields, f.Type, index) {
				return false
			}
		case name == "" || name == "-" || fields[name] != nil || strings.Contains(options, "string"):
			return false
		default:
			fields[name] = index
		}
	}
	return true
}
