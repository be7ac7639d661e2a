package values

import (
	"maps"
	"math"
	"reflect"
	"slices"

	"sigs.k8s.io/yaml"
)

func asMap(v any) map[string]any { m, _ := v.(map[string]any); return m }
func asList(v any) []any         { l, _ := v.([]any); return l }
func asString(v any) string      { s, _ := v.(string); return s }

func asNumber(v any) (float64, bool) {
	switch n := v.(type) {
	case int64:
		return float64(n), true
	case int:
		return float64(n), true
	case float64:
		return n, true
	}
	return 0, false
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func contains(all []any, v any) bool {
	return slices.ContainsFunc(all, func(other any) bool { return reflect.DeepEqual(other, v) })
}

// mapLeaves returns a copy of v in which f has replaced everything but the maps and lists.
func mapLeaves(v any, f func(any) any) any {
	switch x := v.(type) {
	case map[string]any:
		out := make(map[string]any, len(x))
		for key, inner := range x {
			out[key] = mapLeaves(inner, f)
		}
		return out
	case []any:
		out := make([]any, len(x))
		for i, inner := range x {
			out[i] = mapLeaves(inner, f)
		}
		return out
	}
	return f(v)
}

// clone returns a deep copy in which whole numbers are int64.
func clone(v any) any {
	return mapLeaves(v, func(leaf any) any {
		if _, exact := leaf.(int64); !exact {
			if n, ok := asNumber(leaf); ok && n == math.Trunc(n) && math.Abs(n) < 1<<53 {
				return int64(n)
			}
		}
		return leaf
	})
}

// withKey returns a shallow copy of m with one key set.
func withKey(m map[string]any, key string, v any) map[string]any {
	out := make(map[string]any, len(m)+1)
	maps.Copy(out, m)
	out[key] = v
	return out
}

// entries returns the number of items of a list or keys of a map, and 0 for other values.
func entries(v any) int { return len(asList(v)) + len(asMap(v)) }

// parse decodes YAML that is a constant of this package.
func parse(text string) any {
	var v any
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		panic("values: " + text + ": " + err.Error())
	}
	return clone(v)
}
