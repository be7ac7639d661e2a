package values

import (
	"reflect"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// typeNodes caches the schemas of Go types. It starts with those that have their own encoding.
var typeNodes = struct {
	sync.Mutex
	of map[reflect.Type]*node
}{of: map[reflect.Type]*node{
	reflect.TypeFor[resource.Quantity]():    {intOrString: true, quantity: true},
	reflect.TypeFor[intstr.IntOrString]():   {intOrString: true},
	reflect.TypeFor[metav1.Time]():          {typ: "string", format: "date-time"},
	reflect.TypeFor[metav1.MicroTime]():     {typ: "string", format: "date-time"},
	reflect.TypeFor[metav1.Duration]():      {typ: "string", format: "duration"},
	reflect.TypeFor[runtime.RawExtension](): {open: true},
	reflect.TypeFor[[]byte]():               {typ: "string", format: "byte"},
}}

// nodeOfType returns the schema of the JSON encoding of a value's Go type.
func nodeOfType(value any) *node {
	typeNodes.Lock()
	defer typeNodes.Unlock()
	return typeNode(reflect.TypeOf(value))
}

func typeNode(t reflect.Type) *node {
	if t.Kind() == reflect.Pointer {
		return typeNode(t.Elem())
	}
	if known := typeNodes.of[t]; known != nil {
		return known
	}
	n := &node{goType: true}
	typeNodes.of[t] = n
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Struct:
		n.typ = "object"
		props := map[string]*node{}
		n.addStructFields(t, props)
		n.setProps(props)
	case t.Kind() == reflect.Slice:
		n.typ = "array"
		n.items = typeNode(t.Elem())
	case t.Kind() == reflect.Map:
		n.typ = "object"
		n.values = typeNode(t.Elem())
	case t.Kind() == reflect.String:
		n.typ = "string"
	case t.Kind() == reflect.Bool:
		n.typ = "boolean"
	case zero.CanInt() || zero.CanUint():
		n.typ = "integer"
	case zero.CanFloat():
		n.typ = "number"
	default:
		n.open = true
	}
	return n
}

func (n *node) addStructFields(t reflect.Type, props map[string]*node) {
	for field := range t.Fields() {
		switch name, options, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case name == "" && field.Anonymous && field.Type.Kind() == reflect.Struct:
			n.addStructFields(field.Type, props)
		case name != "" && name != "-":
			props[name] = typeNode(field.Type)
			if !strings.Contains(options, "omit") && field.Type.Kind() != reflect.Pointer {
				n.required = append(n.required, name)
			}
		}
	}
}

// infer returns a schema for the given values of one field. The first value decides the type. The
// content of a map or list stays opaque until the walk reaches it.
func infer(name string, examples []any) *node {
	n := &node{inferred: true}
	switch examples[0].(type) {
	case string:
		n.typ = "string"
	case bool:
		n.typ = "boolean"
	case int64:
		n.typ = "integer"
	case float64:
		n.typ = "number"
	case []any:
		n.typ, n.items = "array", anything
		for _, list := range examples {
			if items := asList(list); len(items) > 0 && n.items == anything {
				n.items = inferLater(items[0])
			}
		}
	case map[string]any:
		n.typ, n.open = "object", true
		props, isMap := map[string]*node{}, true
		for _, example := range examples {
			for key, value := range asMap(example) {
				if props[key] == nil && value != nil {
					props[key] = inferLater(value)
					isMap = isMap && props[key].typ == "string"
				}
			}
		}
		if isMap && named(name, "*labels *annotations *selector data") {
			n.values = &node{typ: "string"}
		} else {
			n.setProps(props)
		}
	default:
		return anything
	}
	return n
}

// inferLater returns the schema of a scalar, and an opaque one for a map or list.
func inferLater(value any) *node {
	if asMap(value) != nil || asList(value) != nil {
		return anything
	}
	return infer("", []any{value})
}
