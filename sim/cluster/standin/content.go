package standin

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
)

// The functions below read decoded JSON. A missing field, or one of another type, reads as the zero
// value, since the API server has validated what it stores.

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

// Items returns the objects in the list at a path.
func Items(content map[string]any, path ...string) []map[string]any {
	list, _ := Field(content, path...).([]any)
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

// Timestamp formats a time as API objects do: in UTC, with whole seconds.
func Timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Edit returns a copy of an object that Set and Remove may modify. Metadata is copied deeply,
// because the API server writes to it too. Everything else is shared with the original until it is
// set.
func Edit(content map[string]any) map[string]any {
	c := maps.Clone(content)
	if meta, ok := content["metadata"].(map[string]any); ok {
		c["metadata"] = runtime.DeepCopyJSON(meta)
	}
	return c
}

// Set sets the value at a path in an object copied with Edit. It copies each map on the path.
func Set(content map[string]any, value any, path ...string) {
	last := len(path) - 1
	for _, name := range path[:last] {
		content = copyChild(content, name)
	}
	content[path[last]] = value
}

// Remove removes the field at a path from an object copied with Edit.
func Remove(content map[string]any, path ...string) {
	last := len(path) - 1
	if Field(content, path...) == nil {
		return
	}
	for _, name := range path[:last] {
		content = copyChild(content, name)
	}
	delete(content, path[last])
}

// SetList is Set for a list, but removes the field if the list is empty.
func SetList(content map[string]any, list []any, path ...string) {
	if len(list) == 0 {
		Remove(content, path...)
		return
	}
	Set(content, list, path...)
}

func copyChild(m map[string]any, name string) map[string]any {
	child, _ := m[name].(map[string]any)
	c := make(map[string]any, len(child)+1)
	maps.Copy(c, child)
	m[name] = c
	return c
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
