package apiserver

import (
	"encoding/json"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

func TestEncode(t *testing.T) {
	for _, tc := range []struct {
		name string
		v    any
		want string
	}{
		{"null", nil, `null`},
		{"keys are sorted", map[string]any{"b": int64(1), "a": true, "": "x"}, `{"":"x","a":true,"b":1}`},
		{"empty", []any{map[string]any{}, []any{}, map[string]any(nil), []any(nil)}, `[{},[],{},[]]`},
		{"escapes", "a\"\\\n\r\t\x00\x1f/<é\u2028", `"a\"\\\n\r\t\u0000\u001f/\u003cé\u2028"`},
		{"invalid UTF-8", "a\xffb", "\"a\ufffdb\""},
		{"integers", []any{int64(math.MaxInt64), int64(math.MinInt64)}, `[9223372036854775807,-9223372036854775808]`},
		{"floats", []any{0.5, 1e21, 1e-7, 1e20, float64(3)}, `[0.5,1e+21,1e-7,100000000000000000000,3]`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := string(kind.AppendJSON(nil, tc.v)); got != tc.want {
				t.Errorf("want %s, got %s", tc.want, got)
			}
		})
	}
}

func TestEncodeAgreesWithLibrary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v := jsonObject(t, "value", 4, true)
		want, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(want), string(kind.AppendJSON(nil, v))); diff != "" {
			t.Fatalf("(-library +ours):\n%s", diff)
		}
	})
}

func TestEqual(t *testing.T) {
	for _, tc := range []struct {
		name string
		a, b any
		want bool
	}{
		{"same", map[string]any{"a": []any{int64(1)}}, map[string]any{"a": []any{int64(1)}}, true},
		{"value", map[string]any{"a": "x"}, map[string]any{"a": "y"}, false},
		{"more", map[string]any{"a": "x"}, map[string]any{"a": "x", "b": "y"}, false},
		{"less", map[string]any{"a": "x", "b": "y"}, map[string]any{"a": "x"}, false},
		{"null is not absent", map[string]any{"a": nil}, map[string]any{}, false},
		{"an empty list is not absent", map[string]any{}, map[string]any{"a": []any{}}, false},
		{"null is not an empty list", map[string]any{"a": nil}, map[string]any{"a": []any{}}, false},
		{"an empty object is not absent", map[string]any{}, map[string]any{"a": map[string]any{}}, false},
		{"kinds of values", map[string]any{"a": map[string]any{}}, map[string]any{"a": []any{}}, false},
		{"value and object", "x", map[string]any{}, false},
		{"lengths", []any{"a"}, []any{"a", "b"}, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := jsonmap.Equal(tc.a, tc.b); got != tc.want {
				t.Errorf("want %v, got %v", tc.want, got)
			}
		})
	}
}
