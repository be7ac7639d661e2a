package upgrade_test

import (
	"fmt"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
)

func crd(t *testing.T, version, spec string) []map[string]any {
	t.Helper()
	var object map[string]any
	text := `{metadata: {name: shops.example.com}, spec: {names: {kind: Shop}, versions: [{name: %s, storage: true, schema: {openAPIV3Schema: {properties: {spec: %s}}}}]}}`
	if err := yaml.Unmarshal(fmt.Appendf(nil, text, version, spec), &object); err != nil {
		t.Fatal(err)
	}
	return []map[string]any{object}
}

func TestSchemaHazards(t *testing.T) {
	const size, ports = `size: {type: integer, enum: [1, 2]}`, `ports: {type: array, items: {properties: {name: {type: string}}}}`
	old := crd(t, "v1", `{properties: {`+size+`, `+ports+`}}`)
	for _, c := range []struct {
		name, version, spec string
		want                []string
	}{
		{"a new optional block with a required field", "v1", `{properties: {` + size + `, ` + ports + `, tls: {required: [name]}}}`, nil},
		{"a required field with a default", "v1", `{required: [mode], properties: {` + size + `, ` + ports + `, mode: {default: a}}}`, nil},
		{"a wider type", "v1", `{properties: {size: {type: number}, ` + ports + `}}`, nil},
		{"unknown fields are kept", "v1", `{x-kubernetes-preserve-unknown-fields: true}`, nil},
		{"a required field", "v1", `{required: [size], properties: {` + size + `, ` + ports + `}}`, []string{"object-rejected spec.size"}},
		{"a narrower enum", "v1", `{properties: {size: {type: integer, enum: [1]}, ` + ports + `}}`, []string{"object-rejected spec.size"}},
		{"another type and a removed field", "v1", `{properties: {size: {type: string}, ports: {type: array, items: {type: object}}}}`, []string{"object-rejected spec.size", "field-pruned spec.ports[].name"}},
		{"another version", "v2", `{}`, []string{"object-rejected "}},
	} {
		var got []string
		for _, h := range upgrade.SchemaHazards(old, crd(t, c.version, c.spec)) {
			got = append(got, string(h.Type)+" "+h.Field)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
