package render

import (
	"slices"
	"testing"
)

func TestALongPathWrapsAfterADot(t *testing.T) {
	want := []string{"spec.plugins.", "  parameters is 1"}
	if got := wrap("spec.plugins.parameters is 1", 20, "  "); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}
