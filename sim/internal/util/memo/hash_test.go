package memo

import (
	"fmt"
	"maps"
	"testing"
)

func TestContent(t *testing.T) {
	type object = map[string]any
	different := []any{
		nil, true, false, "", "true", "\x00true", int64(0), int64(1), 1.5, object{}, []any{}, []any{nil}, object{"a": nil},
		object{"a": int64(1)}, object{"a": "1"}, object{"b": int64(1)}, object{"a": object{"b": "c"}}, object{"a": object{"c": "b"}},
		int64(1e18), 1e18, []any{"a", "b"}, []any{"b", "a"}, []any{"ab"}, []any{[]any{"a"}, "b"}, []any{[]any{"a", "b"}},
		object{"a": "x", "b": "y"}, object{"a": "y", "b": "x"}, object{"a": "x", "b": "x"}, object{"a": "y", "b": "y"},
	}
	seen := map[Hash]any{}
	for _, v := range different {
		if other, taken := seen[Content(v)]; taken {
			t.Errorf("%#v and %#v have the same hash", v, other)
		}
		seen[Content(v)] = v
	}
	if Content(object{"a": int64(2)}) != Content(object{"a": 2.0}) {
		t.Error("2 and 2.0 have different hashes, but are equal in JSON")
	}
	large := object{}
	for i := range 100 {
		large[fmt.Sprint(i)] = []any{int64(i)}
	}
	for range 20 { // Go randomizes the order of map iteration
		if Content(large) != Content(maps.Clone(large)) {
			t.Fatal("the hash depends on the order of keys")
		}
	}
}
