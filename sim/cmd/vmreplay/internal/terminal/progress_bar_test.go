package terminal

import (
	"testing"
	"unicode/utf8"
)

func TestProgressFits(t *testing.T) {
	for _, width := range []int{0, 1, 10, 20, 40, 80, 300} {
		for _, done := range []int{0, 1, 50, 100} {
			p := &ProgressBar{done: done, total: 100}
			line := p.line(width)
			if n := utf8.RuneCountInString(line); n >= width && width >= 10 {
				t.Errorf("%d columns on a terminal of %d: %q", n, width, line)
			}
		}
	}
	p := &ProgressBar{done: 5, total: 10}
	if got, want := p.line(20), "[======      ] 5/10"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
