package jsonobj

import (
	"encoding/json"
	"slices"
	"testing"
)

func TestOwnerUIDs(t *testing.T) {
	for text, want := range map[string][]string{
		`null`:                                   nil,
		`{"metadata": {"ownerReferences": "a"}}`: nil,
		`{"metadata": {"ownerReferences": [{"uid": "b"}, {"uid": "a"}]}}`:      {"b", "a"},
		`{"metadata": {"ownerReferences": [7, {}, {"uid": 7}, {"uid": "a"}]}}`: {"a"},
	} {
		var object map[string]any
		if err := json.Unmarshal([]byte(text), &object); err != nil {
			t.Fatal(err)
		}
		if got := OwnerUIDs(object); !slices.Equal(got, want) {
			t.Errorf("%s: expected %q, found %q", text, want, got)
		}
	}
}
