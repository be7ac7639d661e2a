package abridge

import (
	"strings"
	"testing"
)

func TestOnlyALongerListIsShortened(t *testing.T) {
	items := []string{"a", "b", "c"}
	for _, test := range []struct {
		kept          int
		lines, joined string
	}{
		{1, "a|and 2 more", "a and 2 more"},
		{2, "a|b|and 1 more", "a, b and 1 more"},
		{3, "a|b|c", "a, b, c"},
	} {
		if got := strings.Join(Lines(items, test.kept), "|"); got != test.lines {
			t.Errorf("Lines with %d: expected %q, found %q", test.kept, test.lines, got)
		}
		if got := Join(items, ", ", test.kept); got != test.joined {
			t.Errorf("Join with %d: expected %q, found %q", test.kept, test.joined, got)
		}
	}
}

func TestEnumerate(t *testing.T) {
	for n, want := range []string{"", "a", "a or b", "a, b or c"} {
		if got := Enumerate([]string{"a", "b", "c"}[:n], "or"); got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}
