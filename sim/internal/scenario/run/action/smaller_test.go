package action

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// shrinkWhile follows the first smaller history that still fails until there is none, and counts the candidates.
func shrinkWhile(t *testing.T, h History, fails func(History) bool) (_ History, candidates int) {
	t.Helper()
	for smaller := true; smaller; {
		smaller = false
		for candidate := range h.Smaller() {
			if candidates++; candidates > 1000 {
				t.Fatalf("shrinking does not end: %+v", h)
			}
			if smaller = fails(candidate); smaller {
				h = candidate
				break
			}
		}
	}
	return h, candidates
}

func manyChanges(n int) (all []delta.FieldChange) {
	for i := range n {
		all = append(all, setSpec(fmt.Sprint("f", i), true))
	}
	return all
}

func TestSmallerFindsTheFieldsThatMatter(t *testing.T) {
	for _, needed := range [][]string{{"spec.f0"}, {"spec.f137"}, {"spec.f3", "spec.f190"}} {
		h, candidates := shrinkWhile(t, Sequence(editOf(manyChanges(200)...)), func(h History) bool {
			return len(h.Steps) > 0 && !slices.ContainsFunc(needed, func(path string) bool { return !slices.Contains(h.Paths(), path) })
		})
		if !slices.Equal(h.Paths(), needed) || len(needed) == 1 && candidates > 50 {
			t.Errorf("got %q after %d candidates, want %q, and a single field by halving", h.Paths(), candidates, needed)
		}
	}
}

func TestSmallerDropsActionsAndTimings(t *testing.T) {
	motto := setSpec("motto", true)
	long := History{Initial: manyChanges(3), Steps: []Step{
		{Action: editOf(motto)}, {Action: Restart{}, After: time.Second}, {Action: Delete{}, Down: true}, {Action: Second{}},
	}}
	before := fmt.Sprintf("%+v", long)
	deletes := func(h History) bool {
		return slices.ContainsFunc(h.Steps, func(s Step) bool { _, is := s.Action.(Delete); return is })
	}
	for name, c := range map[string]struct {
		fails func(History) bool
		want  History
	}{
		"one action": {deletes, Sequence(Delete{})},
		"the timing matters": {
			func(h History) bool { return slices.ContainsFunc(h.Steps, func(s Step) bool { return s.Down }) },
			History{Steps: []Step{{Action: Delete{}, Down: true}}},
		},
		"the edit moves into the creation": {
			func(h History) bool { return deletes(h) && slices.Contains(h.Paths(), "spec.motto") },
			Sequence(Delete{}).From(motto),
		},
	} {
		got, _ := shrinkWhile(t, long, c.fails)
		if diff := cmp.Diff(c.want.Steps, got.Steps); diff != "" || !slices.Equal(got.Paths(), c.want.Paths()) {
			t.Errorf("%s: got the fields %q, want %q; steps (-want +got):\n%s", name, got.Paths(), c.want.Paths(), diff)
		}
	}
	if after := fmt.Sprintf("%+v", long); after != before {
		t.Errorf("shrinking changed its input from %s to %s", before, after)
	}
}

func TestSmallerValues(t *testing.T) {
	labels := setSpec("labels", map[string]any{"a": "1", "b": "2", "c": "3"})
	h, _ := shrinkWhile(t, Sequence(editOf(labels)), func(h History) bool {
		_, has := delta.PathOf("spec", "labels", "b").Get(delta.Apply(map[string]any{}, h.Changes()...))
		return has
	})
	if got, _ := h.Changes()[0].Value.(map[string]any); len(got) != 1 {
		t.Errorf("got the labels %v, want only b", got)
	}
}

func TestNothingIsSmallerThanTheCreation(t *testing.T) {
	if smaller := slices.Collect(History{}.Smaller()); len(smaller) > 0 {
		t.Errorf("got %+v, want nothing", smaller)
	}
}

func setSpec(field string, value any) delta.FieldChange {
	return delta.FieldChange{Path: delta.PathOf("spec", field), Value: value}
}

func editOf(changes ...delta.FieldChange) Edit { return Edit{Changes: changes} }
