// Package openapi describes kinds as an API server publishes them: what kubectl
// explains, and by which it finds out what the server can. Custom resources bring
// their document along; those with a Go type are described by it.
package openapi

import (
	"maps"
	"reflect"
	"strings"
)

type object = map[string]any

// schemas are the definitions of a document, by name.
type schemas object

// What Go types of Kubernetes say of themselves.
type (
	namer      interface{ OpenAPIModelName() string }
	documenter interface{ SwaggerDoc() map[string]string }
	scalar     interface {
		OpenAPISchemaType() []string
		OpenAPISchemaFormat() string
	}
)

// of gives the schema of a type, and adds what it refers to.
func (s schemas) of(t reflect.Type) object {
	zero := reflect.Zero(t).Interface()
	name, isNamed := zero.(namer)
	switch {
	case t.Kind() == reflect.Pointer:
		return s.of(t.Elem())
	case isNamed:
		if s[name.OpenAPIModelName()] == nil {
			s.define(name.OpenAPIModelName(), t)
		}
		return object{"$ref": "#/components/schemas/" + name.OpenAPIModelName()}
	case t.Kind() == reflect.Struct:
		return s.structure(t)
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return object{"type": "string", "format": "byte"}
	case t.Kind() == reflect.Slice:
		return object{"type": "array", "items": s.of(t.Elem())}
	case t.Kind() == reflect.Map:
		return object{"type": "object", "additionalProperties": s.of(t.Elem())}
	}
	return scalars[t.Kind()]
}

var scalars = map[reflect.Kind]object{
	reflect.String: {"type": "string"}, reflect.Bool: {"type": "boolean"},
	reflect.Int32: {"type": "integer", "format": "int32"}, reflect.Int64: {"type": "integer", "format": "int64"},
	reflect.Int: {"type": "integer", "format": "int32"}, reflect.Float64: {"type": "number", "format": "double"},
}

func (s schemas) define(name string, t reflect.Type) {
	s[name] = object{} // types that contain themselves refer to it already
	if as, ok := reflect.Zero(t).Interface().(scalar); ok {
		found := object{}
		if types := as.OpenAPISchemaType(); len(types) > 0 { // without one it is any value
			found["type"] = types[0]
		}
		if format := as.OpenAPISchemaFormat(); format != "" {
			found["format"] = format
		}
		s[name] = found
		return
	}
	s[name] = s.structure(t)
}

func (s schemas) structure(t reflect.Type) object {
	var words map[string]string
	if d, ok := reflect.Zero(t).Interface().(documenter); ok {
		words = d.SwaggerDoc()
	}
	properties, required := object{}, []string{}
	for _, field := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		properties[name] = withFieldDocs(s.of(field.Type), words[name], field.Tag)
		if !strings.Contains(options, "omitempty") && !strings.Contains(options, "omitzero") {
			required = append(required, name)
		}
	}
	found := object{"type": "object"}
	for key, value := range map[string]any{"description": words[""], "properties": properties, "required": required} {
		if reflect.ValueOf(value).Len() > 0 {
			found[key] = value
		}
	}
	return found
}

// described adds what is said of a field to the schema of its type.
func withFieldDocs(schema object, words string, tag reflect.StructTag) object {
	found := object{}
	maps.Copy(found, schema)
	if found["$ref"] != nil { // nothing may stand beside a reference
		found = object{"allOf": []any{schema}}
	}
	for key, value := range map[string]string{
		"description": words, "x-kubernetes-patch-strategy": tag.Get("patchStrategy"), "x-kubernetes-patch-merge-key": tag.Get("patchMergeKey"),
	} {
		if value != "" {
			found[key] = value
		}
	}
	return found
}
