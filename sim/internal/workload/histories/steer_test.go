package histories_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/loop"
)

func TestEditBesidesDisplacesNoHistory(t *testing.T) {
	const limit = 4
	usual := textFields(3, operator{}).start(t).upTo(limit).ids()
	h := textFields(3, operator{}).start(t)
	h.search(limit, func(*loop.T) {
		h.EditBesides("spec.f2")
		h.EditBesides("spec.unknown")
	})
	var edits int
	for _, r := range h.runs {
		if paths := r.Paths(); r.Interval == 0 && len(paths) == 1 && paths[0] == "spec.f2" {
			edits++
		}
	}
	if edits != 2 || len(h.runs) != len(usual)+2 || slices.ContainsFunc(usual, func(id string) bool { return !slices.Contains(h.ids(), id) }) {
		t.Errorf("want two histories for spec.f2 besides %q, found %q", usual, h.ids())
	}
}
