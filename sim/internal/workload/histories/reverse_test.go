package histories

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/values"
)

func TestReverseUndoesTheLastEdit(t *testing.T) {
	sample := map[string]any{"spec": map[string]any{"size": "s", "ports": []any{"a", "b"}}}
	color := values.Change{Path: values.PathOf("spec", "color"), Value: "red"}
	remove := func(path values.Path) workload.Edit {
		return workload.Edit{Changes: []values.Change{{Path: path, Remove: true}}}
	}
	for name, test := range map[string]struct {
		h             workload.History
		before, after []values.Change
	}{
		"a revert": {h: workload.Sequence(workload.Revert{}).From(color), before: []values.Change{color}},
		"a field of the sample": {
			h: workload.Sequence(remove(values.PathOf("spec", "size")), workload.Restart{}), after: remove(values.PathOf("spec", "size")).Changes,
		},
		"a field of an earlier edit": {h: workload.Sequence(workload.Edit{Changes: []values.Change{color}}, remove(color.Path)), before: []values.Change{color}},
		"the first item of a list": {
			h: workload.Sequence(remove(values.PathOf("spec", "ports").Index(0))), after: []values.Change{{Path: values.PathOf("spec", "ports"), Value: []any{"b"}}},
		},
	} {
		back, ok := reverse(test.h, sample)
		start := values.Apply(sample, back.Initial...)
		got := []map[string]any{start, values.Apply(start, back.Steps[0].Action.(workload.Edit).Changes...)}
		if diff := cmp.Diff([]map[string]any{values.Apply(sample, test.after...), values.Apply(sample, test.before...)}, got); diff != "" || !ok {
			t.Errorf("%s: the object before and after the reverse edit (-want +got):\n%s", name, diff)
		}
	}
	if _, ok := reverse(workload.Sequence(workload.Restart{}), sample); ok {
		t.Error("a history without an edit has a reverse")
	}
}
