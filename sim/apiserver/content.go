package apiserver

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
)

// The helpers in this file work on decoded JSON: map[string]any, []any, string, bool, int64,
// float64 and nil. Object revisions share these values, so only the function set modifies its
// argument. To change a nested field, copy each map on the path by calling the function "with".

func child(m map[string]any, key string) map[string]any {
	c, _ := m[key].(map[string]any)
	return c
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

func text(m map[string]any, key string) string {
	s, _ := m[key].(string)
	return s
}

func integer(m map[string]any, key string) (n int64, ok bool) {
	switch v := m[key].(type) {
	case int64:
		return v, true
	case float64:
		return int64(v), v == math.Trunc(v)
	}
	return 0, false
}

// with returns a copy of m with key set to value. A nil value removes the key.
func with(m map[string]any, key string, value any) map[string]any {
	c := make(map[string]any, len(m)+1)
	maps.Copy(c, m)
	set(c, key, value)
	return c
}

// set modifies m, which must not be shared yet. A nil value removes the key.
func set(m map[string]any, key string, value any) {
	if value == nil {
		delete(m, key)
		return
	}
	m[key] = value
}

// equal compares decoded JSON.
func equal(a, b any) bool {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && len(x) == len(y) && (identical(x, y) || maps.EqualFunc(x, y, equal))
	case []any:
		y, ok := b.([]any)
		return ok && len(x) == len(y) && (identical(x, y) || slices.EqualFunc(x, y, equal))
	}
	return a == b
}

// identical reports whether two maps or slices share the same memory.
func identical(a, b any) bool { return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer() }

// findNonJSON describes the first value that is not valid decoded JSON, such as an int or a
// map[string]string. It returns "" if there is none.
func findNonJSON(path string, v any) (why string) {
	switch x := v.(type) {
	case nil, string, bool, int64:
	case map[string]any:
		for k, e := range x {
			if found := findNonJSON(k, e); found != "" && (why == "" || found < why) {
				why = found // keep the alphabetically first description, so that map order does not matter
			}
		}
		if why != "" {
			return path + "." + why
		}
	case []any:
		for i, e := range x {
			if found := findNonJSON("", e); found != "" {
				return fmt.Sprintf("%s[%d]%s", path, i, found)
			}
		}
	case float64:
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return fmt.Sprintf("%s is %v, which JSON cannot hold", path, x)
		}
	default:
		return fmt.Sprintf("%s is a %T: content must be decoded JSON (map[string]any, []any, string, bool, int64, float64, nil); ToContent makes it from a typed object", path, v)
	}
	return ""
}
