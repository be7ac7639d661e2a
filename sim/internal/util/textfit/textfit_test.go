package textfit

import (
	"slices"
	"testing"
)

func TestWrap(t *testing.T) {
	for _, c := range []struct {
		name, line string
		columns    int
		long       LongWords
		want       []string
	}{
		{"a path breaks after a dot", "spec.plugins.parameters is 1", 20, BreakWords, []string{"spec.plugins.", "  parameters is 1"}},
		{"a kept word overflows", "see spec.plugins.parameters now", 12, KeepWords, []string{"see", "  spec.plugins.parameters", "  now"}},
		{"the indentation stays", " one  two three", 8, KeepWords, []string{" one two", "   three"}},
		{"wide characters take two columns", "漢字漢字", 6, BreakWords, []string{"漢字漢", "  字"}},
		{"each line makes progress", "ab", 0, BreakWords, []string{"a", "  b"}},
		{"no word", "  ", 10, BreakWords, nil},
	} {
		if got := Wrap(c.line, c.columns, "  ", c.long); !slices.Equal(got, c.want) {
			t.Errorf("%s: expected %q, found %q", c.name, c.want, got)
		}
	}
}

func TestClips(t *testing.T) {
	for text, want := range map[string][3]string{
		"widgets":    {"widgets", "widgets", "widgets"},
		"✓ gears":    {"✓ gears", "✓ gears", "✓ gears"},
		"0123456789": {"012345…", "…56789", "012…789"},
		"一二三四五":      {"一二三…", "…三四五", "一…四五"},
	} {
		if got := [3]string{Clip(text, 7), ClipStart(text, 7), ClipMiddle(text, 7)}; got != want {
			t.Errorf("%s: expected %q, found %q", text, want, got)
		}
	}
}
