package clitest

import (
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

// FitsSchema validates a JSON document against a schema. A field that the schema lacks is an error
// too, because it would be undocumented.
func FitsSchema(schema, document []byte) error {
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
