package tasktest_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func wantEqual[V any](t *testing.T, want, got V) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// setOf returns the distinct texts of some lists, in order.
func setOf(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}
