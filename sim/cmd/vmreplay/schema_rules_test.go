package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

// fitsSchema validates a JSON document against a schema. A field that the schema lacks is an error
// too, because it would be undocumented.
func fitsSchema(schema, document []byte) error {
	var root map[string]any
	if err := json.Unmarshal(schema, &root); err != nil {
		return fmt.Errorf("the schema is no JSON: %w", err)
	}
	definitions, _ := root["definitions"].(map[string]any)
	strict, err := json.Marshal(closedSchema(root, definitions))
	if err != nil {
		return err
	}
	var s spec.Schema
	if err := json.Unmarshal(strict, &s); err != nil {
		return err
	}
	var content any
	if err := json.Unmarshal(document, &content); err != nil {
		return fmt.Errorf("the document is no JSON: %w", err)
	}
	return validate.AgainstSchema(&s, content, strfmt.Default)
}

// closedSchema inlines a schema's references, which the validator does not follow, and forbids
// additional properties.
func closedSchema(v any, definitions map[string]any) any {
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = closedSchema(item, definitions)
		}
		return out
	case map[string]any:
		if name, ok := v["$ref"].(string); ok {
			return closedSchema(definitions[strings.TrimPrefix(name, "#/definitions/")], definitions)
		}
		out := map[string]any{}
		for name, value := range v {
			out[name] = closedSchema(value, definitions)
		}
		if _, given := v["additionalProperties"]; v["type"] == "object" && !given {
			out["additionalProperties"] = false
		}
		delete(out, "definitions")
		return out
	}
	return v
}

func TestFitsSchema(t *testing.T) {
	const schema = `{
		"type": "object", "required": ["list"],
		"properties": {"list": {"type": "array", "items": {"$ref": "#/definitions/item"}}, "cells": {"type": "object", "additionalProperties": {"type": "string"}}},
		"definitions": {"item": {"type": "object", "required": ["name"], "properties": {"name": {"type": "string", "enum": ["a", "b"]}, "n": {"type": "integer", "minimum": 1}}}}}`
	tests := []struct{ name, document, err string }{
		{"good", `{"list": [{"name": "a", "n": 1}, {"name": "b"}], "cells": {"any": "text"}}`, ""},
		{"a field is missing", `{}`, "list"},
		{"a field is missing below a reference", `{"list": [{}]}`, "name"},
		{"an undocumented field", `{"list": [], "more": 1}`, "more"},
		{"an undocumented field below a reference", `{"list": [{"name": "a", "more": 1}]}`, "more"},
		{"a word that is none of those", `{"list": [{"name": "c"}]}`, "list[0].name"},
		{"too small", `{"list": [{"name": "a", "n": 0}]}`, "list[0].n"},
		{"another type", `{"list": [{"name": 1}]}`, "list[0].name"},
		{"another type of a free field", `{"list": [], "cells": {"any": 1}}`, "cells.any"},
		{"null", `{"list": null}`, "list"},
		{"no JSON", `{`, "no JSON"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			err := fitsSchema([]byte(schema), []byte(test.document))
			if test.err == "" && err != nil || test.err != "" && (err == nil || !strings.Contains(err.Error(), test.err)) {
				t.Errorf("the error is %v, expected %q", err, test.err)
			}
		})
	}
}
