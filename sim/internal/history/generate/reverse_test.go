package generate

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestReverseUndoesTheLastEdit(t *testing.T) {
	sample := map[string]any{"spec": map[string]any{"size": "s", "ports": []any{"a", "b"}}}
	color := delta.FieldChange{Path: delta.PathOf("spec", "color"), Value: "red"}
	remove := func(path delta.Path) action.Edit {
		return action.Edit{Changes: []delta.FieldChange{{Path: path, Remove: true}}}
	}
	for name, test := range map[string]struct {
		h             action.History
		before, after []delta.FieldChange
	}{
		"a revert": {h: action.Sequence(action.Revert{}).From(color), before: []delta.FieldChange{color}},
		"a field of the sample": {
			h: action.Sequence(remove(delta.PathOf("spec", "size")), action.Restart{}), after: remove(delta.PathOf("spec", "size")).Changes,
		},
		"a field of an earlier edit": {h: action.Sequence(action.Edit{Changes: []delta.FieldChange{color}}, remove(color.Path)), before: []delta.FieldChange{color}},
		"the first item of a list": {
			h: action.Sequence(remove(delta.PathOf("spec", "ports").Index(0))), after: []delta.FieldChange{{Path: delta.PathOf("spec", "ports"), Value: []any{"b"}}},
		},
	} {
		back, ok := reverse(test.h, sample)
		start := delta.Apply(sample, back.Initial...)
		got := []map[string]any{start, delta.Apply(start, back.Steps[0].Action.(action.Edit).Changes...)}
		if diff := cmp.Diff([]map[string]any{delta.Apply(sample, test.after...), delta.Apply(sample, test.before...)}, got); diff != "" || !ok {
			t.Errorf("%s: the object before and after the reverse edit (-want +got):\n%s", name, diff)
		}
	}
	if _, ok := reverse(action.Sequence(action.Restart{}), sample); ok {
		t.Error("a history without an edit has a reverse")
	}
}
