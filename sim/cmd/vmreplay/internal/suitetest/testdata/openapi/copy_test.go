// Package openapi compares the patched copy of a schema with the library's own way through JSON.
package openapi

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"

	"github.com/go-openapi/spec"
)

const common = `{
	"description": "a <b>", "title": "T", "type": "object", "required": ["a", "b", "c"], "additionalProperties": false,
	"x-kubernetes-list-map-keys": ["a", {"b": null}],
	"properties": {
		"a": {"type": ["string", "null"], "format": "byte", "pattern": "a", "nullable": true, "default": "", "enum": ["x", 1.5, true, null]},
		"b": {"type": "array", "uniqueItems": true, "items": {"type": "object", "default": {}}, "additionalItems": true},
		"c": {"items": [{"type": "string"}, {}], "additionalProperties": {"type": "integer", "default": 0}}
	}
}`

func parse(t *testing.T, text string) (s spec.Schema) {
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

// resolve returns the copy that expansion makes of a schema.
func resolve(s spec.Schema) (*spec.Schema, error) {
	root := &spec.Schema{SchemaProps: spec.SchemaProps{Definitions: spec.Definitions{"s": s}}}
	result := spec.RefSchema("#/definitions/s")
	return result, spec.ExpandSchema(result, root, nil)
}

func throughJSON(s spec.Schema) (result *spec.Schema, err error) {
	text, err := json.Marshal(s)
	if err == nil {
		err = json.Unmarshal(text, &result)
	}
	return result, err
}

func TestCopyEqualsDecodedJSON(t *testing.T) {
	for name, change := range map[string]func(s *spec.Schema){
		"common fields":     func(*spec.Schema) {},
		"rare field":        func(s *spec.Schema) { s.WithMaximum(3, true) },
		"rare field inside": func(s *spec.Schema) { s.Properties["d"] = parse(t, `{"minLength": 1, "other": 1, "allOf": [{}]}`) },
		"empty list":        func(s *spec.Schema) { s.Required = []string{} },
		"empty map":         func(s *spec.Schema) { s.Properties = spec.SchemaProperties{} },
		"empty items":       func(s *spec.Schema) { s.Items = &spec.SchemaOrArray{} },
		"both kinds of items": func(s *spec.Schema) {
			s.Items = &spec.SchemaOrArray{Schema: spec.BoolProperty(), Schemas: []spec.Schema{{}}}
		},
		"schema, not allowed":  func(s *spec.Schema) { s.AdditionalProperties.Schema = spec.BoolProperty() },
		"int":                  func(s *spec.Schema) { s.Default = 1 },
		"empty default":        func(s *spec.Schema) { s.Default = []any{} },
		"nil map":              func(s *spec.Schema) { s.Default = map[string]any(nil) },
		"not a number":         func(s *spec.Schema) { s.Default = math.NaN() },
		"invalid text":         func(s *spec.Schema) { s.Description = "\xff" },
		"name with an escape":  func(s *spec.Schema) { s.Properties[`a\n`] = spec.Schema{} },
		"extension without x-": func(s *spec.Schema) { s.Extensions["other"] = true },
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, common)
			change(&s)
			want, wantError := throughJSON(s)
			got, err := resolve(s)
			if (err == nil) != (wantError == nil) {
				t.Fatalf("got the error %v, want %v", err, wantError)
			}
			if err == nil && !reflect.DeepEqual(got, want) {
				t.Errorf("got\n%#v\nwant\n%#v", got, want)
			}
		})
	}
}

func TestCopySharesNothing(t *testing.T) {
	s := parse(t, common)
	got, err := resolve(s)
	if err != nil {
		t.Fatal(err)
	}
	got.Required[0] = "changed"
	got.AdditionalProperties.Allows = true
	got.Extensions["x-kubernetes-list-map-keys"].([]any)[1].(map[string]any)["b"] = "changed"
	got.Properties["a"].Enum[0] = "changed"
	got.Properties["b"].Items.Schema.Title = "changed"
	delete(got.Properties, "c")
	if !reflect.DeepEqual(s, parse(t, common)) {
		t.Errorf("the original has become %#v", s)
	}
}

func TestCopyIsPatched(t *testing.T) {
	s := parse(t, common)
	patched := testing.AllocsPerRun(3, func() { _, _ = resolve(s) })
	stock := testing.AllocsPerRun(3, func() { _, _ = throughJSON(s) })
	if patched >= stock {
		t.Errorf("the expansion makes %v allocations, and JSON alone %v", patched, stock)
	}
}
