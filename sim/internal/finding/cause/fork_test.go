package cause

import (
	"slices"
	"strings"
	"testing"
)

func TestForksOfField(t *testing.T) {
	history := func(values string) (all []fieldWrite) {
		for value := range strings.FieldsSeq(values) {
			all = append(all, fieldWrite{value: strings.Trim(value, "-")})
		}
		return all
	}
	for _, c := range []struct {
		name, passing, failing string // "-" removes the field
		want                   []string
	}{
		{"a skipped value", "new ready done", "new done", nil},
		{"a random value", "10.0.0.1", "10.0.0.2", nil},
		{"a field that comes and goes", "busy -", "", nil},
		{"never set", "both target", "", []string{"omits both"}},
		{"stuck after a skipped value", "new ready running done", "new running", []string{"omits done"}},
		{"never removed", "both -", "both", []string{"omits "}},
		{"another end", "new running done", "new failed", []string{"omits running", "makes failed"}},
		{"one write more", "new", "new failed", []string{"makes failed"}},
	} {
		var got []string
		for _, f := range forksOfField(history(c.passing), history(c.failing)) {
			got = append(got, map[bool]string{false: "omits ", true: "makes "}[f.isMade]+f.value)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
