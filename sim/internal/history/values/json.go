package values

import (
	"maps"
	"reflect"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

func asMap(v any) map[string]any { m, _ := v.(map[string]any); return m }
func asList(v any) []any         { l, _ := v.([]any); return l }
func asString(v any) string      { s, _ := v.(string); return s }

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func contains(all []any, v any) bool {
	return slices.ContainsFunc(all, func(other any) bool { return reflect.DeepEqual(other, v) })
}

// entries returns the number of items of a list or keys of a map, and 0 for other values.
func entries(v any) int { return len(asList(v)) + len(asMap(v)) }

// parse decodes YAML that is a constant of this package.
func parse(text string) any {
	var v any
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		panic("values: " + text + ": " + err.Error())
	}
	return jsonobj.Clone(v)
}
