package crd

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
)

// apiVersion is the only API version of CRDs since Kubernetes 1.22.
const apiVersion = "apiextensions.k8s.io/v1"

// Tidy returns a copy of a CRD without unknown fields and with the current apiVersion. Load would
// reject the original although its kind can be served. Tidy is for third-party CRDs, which the user
// cannot fix.
func Tidy(content map[string]any) (map[string]any, error) {
	text, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	var tidy map[string]any
	if err := utiljson.Unmarshal(text, &tidy); err != nil {
		return nil, err
	}
	for _, f := range inspect(tidy).unknown {
		delete(f.in, f.name)
	}
	tidy["apiVersion"] = apiVersion
	return tidy, nil
}

// An inspection holds the result of comparing a CRD with its Go type. A strict decoder would stop
// after 100 unknown fields, counting vendor extensions, and would not report which list item has a
// wrong type.
type inspection struct {
	unknown    []unknownField
	typeErrors field.ErrorList
}

type unknownField struct {
	in   map[string]any
	path *field.Path // field path of the map that contains the unknown field
	name string
}

// at returns the YAML node of the field's key.
func (f unknownField) at(root *yaml.Node) *yaml.Node {
	node := manifest.At(root, f.path.String())
	for i := 0; i < len(node.Content); i += 2 {
		if node.Content[i].Value == f.name {
			return node.Content[i]
		}
	}
	return node
}

func inspect(content map[string]any) (in inspection) {
	in.value(content, reflect.TypeFor[definition](), nil)
	return in
}

// typeNames holds the names of Go kinds in error messages.
var typeNames = map[reflect.Kind]string{reflect.Bool: "true or false", reflect.String: "a string", reflect.Slice: "a list",
	reflect.Map: "a mapping", reflect.Struct: "a mapping", reflect.Int32: "a number", reflect.Int64: "a number", reflect.Float64: "a number"}

func (in *inspection) value(v any, t reflect.Type, path *field.Path) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	// A real server does not decode strictly inside types with a custom unmarshaler, such as a
	// schema's items.
	if v == nil || t == reflect.TypeFor[[]byte]() || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return
	}
	if want, found := typeNames[t.Kind()], typeNames[reflect.TypeOf(v).Kind()]; want != found {
		in.typeErrors = append(in.typeErrors, field.TypeInvalid(path, field.OmitValueType{}, fmt.Sprintf("want %s, found %s", want, found)))
		return
	}
	switch v := v.(type) {
	case []any:
		for i, item := range v {
			in.value(item, t.Elem(), path.Index(i))
		}
	case map[string]any:
		in.mapping(v, t, path)
	}
}

func (in *inspection) mapping(m map[string]any, t reflect.Type, path *field.Path) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if t.Kind() == reflect.Map {
			in.value(m[name], t.Elem(), path.Key(name))
		} else if inner := fieldsOf(t)[name]; inner != nil {
			in.value(m[name], inner, path.Child(name))
		} else if !isVendorExtension(name) {
			in.unknown = append(in.unknown, unknownField{m, path, name})
		}
	}
}

// isVendorExtension reports whether a field is an extension for other tools, such as x-examples.
func isVendorExtension(name string) bool {
	return strings.HasPrefix(name, "x-") && !strings.HasPrefix(name, "x-kubernetes-")
}

var structs sync.Map // caches fieldsOf by reflect.Type

// fieldsOf returns the types of a struct's fields by JSON name.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	if known, ok := structs.Load(t); ok {
		return known.(map[string]reflect.Type)
	}
	all := map[string]reflect.Type{}
	for i := range t.NumField() {
		f := t.Field(i)
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			all[name] = f.Type
		} else if f.Anonymous {
			maps.Copy(all, fieldsOf(f.Type))
		}
	}
	structs.Store(t, all)
	return all
}
