// Package openapi builds the OpenAPI documents that an API server publishes. kubectl uses them for explain and to detect
// server features. Custom resources supply their own document; other kinds are described from their Go type.
package openapi

import (
	"maps"
	"reflect"
	"strings"
)

type object = map[string]any

// schemas are the definitions of a document, by name.
type schemas object

// Kubernetes' Go types describe themselves through these interfaces.
type (
	namer      interface{ OpenAPIModelName() string }
	documenter interface{ SwaggerDoc() map[string]string }
	union      interface{ OpenAPIV3OneOfTypes() []string }
	scalar     interface {
		OpenAPISchemaType() []string
		OpenAPISchemaFormat() string
	}
)

// of returns the schema of a type, and adds the definitions that it refers to.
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
	s[name] = object{} // a placeholder that ends the recursion for recursive types
	if as, ok := reflect.Zero(t).Interface().(scalar); ok {
		found := object{}
		if several, ok := as.(union); ok { // an IntOrString or a Quantity
			var types []any
			for _, name := range several.OpenAPIV3OneOfTypes() {
				types = append(types, object{"type": name})
			}
			found["oneOf"] = types
		} else if types := as.OpenAPISchemaType(); len(types) > 0 { // without a type, any value is valid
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
	var docs map[string]string
	if d, ok := reflect.Zero(t).Interface().(documenter); ok {
		docs = d.SwaggerDoc()
	}
	properties, required := object{}, []string{}
	for _, field := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		properties[name] = withFieldDocs(s.of(field.Type), docs[name], field.Tag)
		if !strings.Contains(options, "omitempty") && !strings.Contains(options, "omitzero") {
			required = append(required, name)
		}
	}
	found := object{"type": "object"}
	for key, value := range map[string]any{"description": docs[""], "properties": properties, "required": required} {
		if reflect.ValueOf(value).Len() > 0 {
			found[key] = value
		}
	}
	return found
}

// withFieldDocs adds a field's description and patch strategy to the schema of its type.
func withFieldDocs(schema object, docs string, tag reflect.StructTag) object {
	found := object{}
	maps.Copy(found, schema)
	if found["$ref"] != nil { // $ref allows no sibling keys
		found = object{"allOf": []any{schema}}
	}
	for key, value := range map[string]string{
		"description": docs, "x-kubernetes-patch-strategy": tag.Get("patchStrategy"), "x-kubernetes-patch-merge-key": tag.Get("patchMergeKey"),
	} {
		if value != "" {
			found[key] = value
		}
	}
	return found
}
