package fakekit

import (
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// The functions below read decoded JSON. A missing field, or one of another type, reads as the zero
// value, since the API server has validated what it stores.

// Field returns the value at a path, or nil.
func Field(content map[string]any, path ...string) any { return jsonobj.Field(content, path...) }

// String returns the string at a path.
func String(content map[string]any, path ...string) string { return jsonobj.String(content, path...) }

// Bool returns the boolean at a path.
func Bool(content map[string]any, path ...string) bool { return jsonobj.Bool(content, path...) }

// Map returns the object at a path.
func Map(content map[string]any, path ...string) map[string]any { return jsonobj.Map(content, path...) }

// Items returns the objects in the list at a path.
func Items(content map[string]any, path ...string) []map[string]any {
	return jsonobj.Items(content, path...)
}

// Int returns the integer at a path, and whether there is one.
func Int(content map[string]any, path ...string) (int64, bool) { return jsonobj.Int(content, path...) }

// Time returns the timestamp at a path, or the zero time.
func Time(content map[string]any, path ...string) time.Time { return jsonobj.Time(content, path...) }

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
func Equal(a, b any) bool { return jsonobj.Equal(a, b) }
