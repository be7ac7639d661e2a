package oracle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// Skip accepts only the general checks, which need no reference run, and each of them only once.
func TestSkip(t *testing.T) {
	c := &Checks{AtMost: []check.Bound{{Count: 1, Kind: "Pod"}}}
	skip := func(names ...string) bool { return c.Skip(names, Timing{}) }
	if skip("flapping-ends", NoMoreThanNeeded) || skip() || !skip("flapping-ends") || skip("flapping-ends") {
		t.Errorf("want only flapping-ends to be skipped, once, got %v", c.Skipped)
	}
	var names []any
	for _, entry := range c.Expect(Timing{}) {
		names = append(names, entry["name"])
	}
	if diff := cmp.Diff([]any{"deletions-end", "complaints-end", RetriesBackOff, "loops-end", "growth-ends", NoMoreThanNeeded}, names); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
