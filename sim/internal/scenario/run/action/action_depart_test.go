package action

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestUndoTakesBackOnlyWhatTheHistoryHasChanged(t *testing.T) {
	in := Input{Manifest: manifestOf("Task", "build")}
	d := Departure{in, Selected, []delta.FieldChange{{Path: delta.PathOf("metadata", "labels", "tier"), Value: "batch"}}}
	for _, h := range []History{Sequence(d, Undo{in}), History{}.StartingWith(d).Then(Undo{in})} {
		script := h.Script(shopTarget())
		const want = `{"metadata":{"labels":{"tier":null}}}`
		if got := jsonobj.Format(jsonobj.Map(script.Events[1], "patch", "merge")); got != want || script.Unusable {
			t.Errorf("%s, unusable: %v: got the patch %s, want %s", script.Name, script.Unusable, got, want)
		}
	}
	for _, h := range []History{Sequence(Undo{in}), Sequence(d, Undo{in}, Undo{in})} {
		if script := h.Script(shopTarget()); !script.Unusable {
			t.Errorf("got the usable script %q, which has nothing to undo", script.Sentences)
		}
	}
}
