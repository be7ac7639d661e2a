package action

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestSmallerFindsTheSuppliesThatMatter(t *testing.T) {
	var supplies []SuppliedObject
	for i := range 16 {
		supplies = append(supplies, SuppliedObject{Manifest: manifestOf("Task", fmt.Sprint("t", i))})
	}
	for _, needed := range [][]SuppliedObject{nil, {supplies[0]}, {supplies[13]}, {supplies[2], supplies[15]}} {
		h, candidates := shrinkWhile(t, History{}.With(supplies...), func(h History) bool {
			return len(h.With(needed...).Supplies) == len(h.Supplies)
		})
		if !slices.EqualFunc(needed, h.Supplies, func(a, b SuppliedObject) bool { return cmp.Equal(a, b) }) || len(needed) == 1 && candidates > 10 {
			t.Errorf("got %v after %d candidates, want %v, and a single supply by halving", h.Supplies, candidates, needed)
		}
	}
}

func TestSmallerMakesInputsPlainer(t *testing.T) {
	task, changes := manifestOf("Task", "build"), manyChanges(20)
	in, needed := Input{Manifest: task}, changes[17:18]
	hasNeeded := func(all []delta.FieldChange) bool {
		return slices.ContainsFunc(all, func(c delta.FieldChange) bool { return slices.Equal(c.Path, needed[0].Path) })
	}
	for name, c := range map[string]struct {
		from, want History
		fails      func(History) bool
	}{
		"one field of a supply": {
			History{}.With(SuppliedObject{Manifest: task, Changes: changes}), History{}.With(SuppliedObject{Manifest: task, Changes: needed}),
			func(h History) bool { return len(h.Supplies) > 0 && hasNeeded(h.Supplies[0].Changes) },
		},
		"one field of a change": {
			Sequence(ChangeInput{in, changes}), Sequence(ChangeInput{in, needed}),
			func(h History) bool { return len(h.Steps) > 0 && hasNeeded(h.Steps[0].Action.(ChangeInput).Changes) },
		},
		"no finalizer matters": {
			Sequence(HoldInput{in}, DeleteHeld{}).JudgedBy("cleans-up"), Sequence(DeleteInput{Input: in}, Delete{}).JudgedBy("cleans-up"),
			func(h History) bool { return len(h.Steps) == 2 },
		},
		"the finalizer of the input matters": {
			Sequence(HoldInput{in}, DeleteHeld{}), Sequence(HoldInput{in}, Delete{}),
			func(h History) bool { return len(h.Steps) == 2 && cmp.Equal(h.Steps[0].Action, HoldInput{in}) },
		},
		"the timing matters": {
			History{Steps: []Step{{Action: DeleteHeld{}, After: time.Second}}}, History{Steps: []Step{{Action: Delete{}, After: time.Second}}},
			func(h History) bool { return len(h.Steps) > 0 && h.Steps[0].After != 0 },
		},
		"a supply stays while the fields of the sample go": {
			History{}.With(SuppliedObject{Manifest: task}).From(changes...), History{}.With(SuppliedObject{Manifest: task}).From(needed...),
			func(h History) bool { return len(h.Supplies) > 0 && hasNeeded(h.Initial) },
		},
	} {
		before := fmt.Sprintf("%#v", c.from)
		got, _ := shrinkWhile(t, c.from, c.fails)
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if after := fmt.Sprintf("%#v", c.from); after != before {
			t.Errorf("%s: shrinking changed its input from %s to %s", name, before, after)
		}
	}
}
