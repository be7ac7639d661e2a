package terminal

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCaret(t *testing.T) {
	tests := []struct {
		name         string
		text         string
		line, column int
		want         string
	}{
		{"the first letter", "kind: Pot\n", 1, 1, "    1 | kind: Pot\n      | ^\n"},
		{"a later line", "a\nkind: Pot", 2, 7, "    2 | kind: Pot\n      |       ^\n"},
		{"behind the end", "ab", 1, 3, "    1 | ab\n      |   ^\n"},
		{"letters, not bytes", "ä: ö", 1, 4, "    1 | ä: ö\n      |    ^\n"},
		{"a tab is one column", "\ta", 1, 2, "    1 |  a\n      |  ^\n"},
		{"no such line", "a", 3, 1, ""},
		{"no such column", "a", 1, 9, ""},
		{"a line that is too long", strings.Repeat("x", 500), 1, 1, ""},
		{"no text", "\xff\xfe", 1, 1, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, Caret([]byte(test.text), test.line, test.column)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
