package history

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
)

func TestAControlRunReplacesAGeneratedTextButNoNameOfAnObject(t *testing.T) {
	path, profile := delta.PathOf("spec", "profileName"), map[string]any{"kind": "Profile", "metadata": map[string]any{"name": "a"}}
	first, second := delta.Change{Path: path, Value: "a"}, delta.Change{Path: path, Value: "b"}
	s := &Subject{Fields: []delta.Field{{Path: path, Source: delta.FromType, Values: []delta.Change{first, second}}}}
	for name, test := range map[string]struct {
		history History
		want    string
	}{
		"a plain text":             {History{Initial: []delta.Change{first}}, "b"},
		"a supplied object":        {History{Initial: []delta.Change{first}, Supplies: []Supply{{Manifest: profile}}}, "a"},
		"an object with the value": {History{Initial: []delta.Change{{Path: path, Value: "a", Objects: []map[string]any{profile}}}}, "a"},
	} {
		other, fields := test.history.WithOtherTexts(s)
		if got := other.Initial[0].Value; got != test.want || (len(fields) > 0) != (got != "a") {
			t.Errorf("%s: got %v and the fields %v, want %s", name, got, fields, test.want)
		}
	}
}
