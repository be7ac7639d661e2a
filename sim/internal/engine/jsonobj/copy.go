package jsonobj

import (
	"iter"
	"maps"
	"math"
	"slices"
)

// AsNumber returns a value as a float64, and whether the value is a number.
func AsNumber(v any) (float64, bool) {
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

// MapLeaves returns a copy of v in which f has replaced everything but the maps and lists.
func MapLeaves(v any, f func(any) any) any {
	switch x := v.(type) {
	case map[string]any:
		out := make(map[string]any, len(x))
		for key, inner := range x {
			out[key] = MapLeaves(inner, f)
		}
		return out
	case []any:
		out := make([]any, len(x))
		for i, inner := range x {
			out[i] = MapLeaves(inner, f)
		}
		return out
	}
	return f(v)
}

// Clone returns a deep copy in which whole numbers are int64.
func Clone(v any) any {
	return MapLeaves(v, func(leaf any) any {
		if _, exact := leaf.(int64); !exact {
			if n, ok := AsNumber(leaf); ok && n == math.Trunc(n) && math.Abs(n) < 1<<53 {
				return int64(n)
			}
		}
		return leaf
	})
}

// WithKey returns a shallow copy of m with one key set.
func WithKey(m map[string]any, key string, v any) map[string]any {
	out := make(map[string]any, len(m)+1)
	maps.Copy(out, m)
	out[key] = v
	return out
}

// Texts returns the strings at any depth of a value, in no particular order.
func Texts(value any) (all []string) {
	switch v := value.(type) {
	case string:
		return []string{v}
	case map[string]any:
		for _, inner := range v {
			all = append(all, Texts(inner)...)
		}
	case []any:
		for _, inner := range v {
			all = append(all, Texts(inner)...)
		}
	}
	return all
}

// Objects yields the objects at any depth of a value, each before its own fields and otherwise in no particular order.
// The caller may change the object that it is given.
func Objects(value any) iter.Seq[map[string]any] {
	return func(yield func(map[string]any) bool) {
		for open := []any{value}; len(open) > 0; open = open[1:] {
			switch v := open[0].(type) {
			case map[string]any:
				if !yield(v) {
					return
				}
				open = slices.AppendSeq(open, maps.Values(v))
			case []any:
				open = append(open, v...)
			}
		}
	}
}
