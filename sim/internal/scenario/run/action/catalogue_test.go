package action

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestAControlRunReplacesAGeneratedTextButNoNameOfAnObject(t *testing.T) {
	path, profile := delta.PathOf("spec", "profileName"), map[string]any{"kind": "Profile", "metadata": map[string]any{"name": "a"}}
	first, second := delta.FieldChange{Path: path, Value: "a"}, delta.FieldChange{Path: path, Value: "b"}
	s := &Subject{Fields: []delta.FieldChanges{{Path: path, Source: delta.FromType, Values: []delta.FieldChange{first, second}}}}
	for name, test := range map[string]struct {
		history History
		want    string
	}{
		"a plain text":             {History{Initial: []delta.FieldChange{first}}, "b"},
		"a supplied object":        {History{Initial: []delta.FieldChange{first}, Supplies: []SuppliedObject{{Manifest: profile}}}, "a"},
		"an object with the value": {History{Initial: []delta.FieldChange{{Path: path, Value: "a", Objects: []map[string]any{profile}}}}, "a"},
	} {
		other, fields := test.history.WithOtherTexts(s)
		if got := other.Initial[0].Value; got != test.want || (len(fields) > 0) != (got != "a") {
			t.Errorf("%s: got %v and the fields %v, want %s", name, got, fields, test.want)
		}
	}
}
