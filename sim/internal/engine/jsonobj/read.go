// Package jsonobj reads, copies, patches and compares Kubernetes objects that are decoded JSON. For example,
// String(pod, "spec", "nodeName") returns the node of a pod. A missing field, or one of another type, reads as the zero value.
package jsonobj

import (
	"maps"
	"slices"
	"time"
)

// Field returns the value at a path, or nil.
func Field(content map[string]any, path ...string) any {
	var v any = content
	for _, name := range path {
		m, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		v = m[name]
	}
	return v
}

// String returns the string at a path.
func String(content map[string]any, path ...string) string {
	s, _ := Field(content, path...).(string)
	return s
}

// Bool returns the boolean at a path.
func Bool(content map[string]any, path ...string) bool {
	b, _ := Field(content, path...).(bool)
	return b
}

// Map returns the object at a path.
func Map(content map[string]any, path ...string) map[string]any {
	m, _ := Field(content, path...).(map[string]any)
	return m
}

// List returns the list at a path.
func List(content map[string]any, path ...string) []any {
	list, _ := Field(content, path...).([]any)
	return list
}

// Items returns the objects in the list at a path.
func Items(content map[string]any, path ...string) []map[string]any {
	list := List(content, path...)
	items := make([]map[string]any, 0, len(list))
	for _, v := range list {
		if m, ok := v.(map[string]any); ok {
			items = append(items, m)
		}
	}
	return items
}

// Int returns the integer at a path, and whether there is one.
func Int(content map[string]any, path ...string) (int64, bool) {
	switch n := Field(content, path...).(type) {
	case int64:
		return n, true
	case float64:
		return int64(n), true
	}
	return 0, false
}

// Time returns the timestamp at a path, or the zero time.
func Time(content map[string]any, path ...string) time.Time {
	t, _ := time.Parse(time.RFC3339, String(content, path...))
	return t
}

// Condition returns the entry of status.conditions with the given type, or nil.
func Condition(content map[string]any, kind string) map[string]any {
	for _, c := range Items(content, "status", "conditions") {
		if String(c, "type") == kind {
			return c
		}
	}
	return nil
}

// Equal compares decoded JSON.
func Equal(a, b any) bool {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && maps.EqualFunc(x, y, Equal)
	case []any:
		y, ok := b.([]any)
		return ok && slices.EqualFunc(x, y, Equal)
	}
	switch b.(type) {
	case map[string]any, []any:
		return false
	}
	return a == b
}
