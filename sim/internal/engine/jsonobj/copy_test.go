package jsonobj

import (
	"slices"
	"testing"
)

func TestObjectsReachesEveryDepthButNotWhatTheCallerRemoves(t *testing.T) {
	named := func(name string) map[string]any { return map[string]any{"name": name} }
	value := []any{"text", map[string]any{"name": "outer", "list": []any{[]any{named("inner")}, nil}, "removed": named("removed")}}
	var names []string
	for object := range Objects(value) {
		names = append(names, String(object, "name"))
		delete(object, "removed")
	}
	if want := []string{"outer", "inner"}; !slices.Equal(names, want) {
		t.Errorf("expected %q, found %q", want, names)
	}
}
