// Package jsonmap reads, copies and converts the content of objects, which is decoded JSON.
package jsonmap

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
)

// The helpers in this file work on decoded JSON: map[string]any, []any, string, bool, int64,
// float64 and nil. Object revisions share these values, so only the function Set modifies its
// argument. To change a nested field, copy each map on the path by calling With.

// Child returns the map at a key, or nil.
func Child(m map[string]any, key string) map[string]any {
	c, _ := m[key].(map[string]any)
	return c
}

// AsMap returns v if it is a map, otherwise nil.
func AsMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

// Text returns the string at a key, or "".
func Text(m map[string]any, key string) string {
	s, _ := m[key].(string)
	return s
}

// Integer returns the whole number at a key.
func Integer(m map[string]any, key string) (n int64, ok bool) {
	switch v := m[key].(type) {
	case int64:
		return v, true
	case float64:
		return int64(v), v == math.Trunc(v)
	}
	return 0, false
}

// With returns a copy of m with key set to value. A nil value removes the key.
func With(m map[string]any, key string, value any) map[string]any {
	c := make(map[string]any, len(m)+1)
	maps.Copy(c, m)
	Set(c, key, value)
	return c
}

// Set modifies m, which must not be shared yet. A nil value removes the key.
func Set(m map[string]any, key string, value any) {
	if value == nil {
		delete(m, key)
		return
	}
	m[key] = value
}

// Equal compares decoded JSON.
func Equal(a, b any) bool {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && len(x) == len(y) && (Identical(x, y) || maps.EqualFunc(x, y, Equal))
	case []any:
		y, ok := b.([]any)
		return ok && len(x) == len(y) && (Identical(x, y) || slices.EqualFunc(x, y, Equal))
	}
	return a == b
}

// Identical reports whether two maps or slices share the same memory.
func Identical(a, b any) bool { return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer() }

// FindNonJSON describes the first value that is not valid decoded JSON, such as an int or a
// map[string]string. It returns "" if there is none.
func FindNonJSON(path string, v any) (why string) {
	switch x := v.(type) {
	case nil, string, bool, int64:
	case map[string]any:
		for k, e := range x {
			if found := FindNonJSON(k, e); found != "" && (why == "" || found < why) {
				why = found // keep the alphabetically first description, so that map order does not matter
			}
		}
		if why != "" {
			return path + "." + why
		}
	case []any:
		for i, e := range x {
			if found := FindNonJSON("", e); found != "" {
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

// ListOf converts strings to a list of decoded JSON.
func ListOf(values []string) []any {
	list := make([]any, len(values))
	for i, v := range values {
		list[i] = v
	}
	return list
}
