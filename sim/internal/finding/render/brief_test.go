package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

func TestABriefSummaryFitsTheScreen(t *testing.T) {
	long := strings.Repeat("many words ", 40)
	for _, count := range []int{0, 1, 9, 30} {
		for _, width := range []int{60, 80, 120} {
			s := &Summary{Next: []string{"do this", "then that"}}
			for i := range count {
				s.Findings = append(s.Findings, Description{Number: i + 1, ID: fmt.Sprintf("%08x", i), Title: long})
			}
			for _, label := range []string{"guessed", "skipped", "missing", "blocked"} {
				s.Sections = append(s.Sections, Section{Label: label, Text: long, Details: []string{"a detail"}, Role: Background})
			}
			s.Sections = append(s.Sections, Section{Label: LabelCoverage, Text: "half"}, Section{Label: "behaviour", Text: "differs", Role: Outcome})
			s.Condensed = []Section{{Label: "untested", Text: "Gear"}, {Label: "failed", Text: long}, {Label: "failed", Text: "again"}}
			text := s.Brief(Layout{Width: width}, "some.log")
			lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
			if len(lines) > MaxSummaryLines || lines[len(lines)-1] != "next       do this" {
				t.Errorf("%d findings, %d columns: want at most %d lines that end in the first step, got\n%s", count, width, MaxSummaryLines, text)
			}
			for _, line := range lines {
				if textfit.Width(line) > width {
					t.Errorf("want at most %d columns, got %q", width, line)
				}
			}
			for part, want := range map[string]bool{
				"untested   Gear\n": true, "failed     (1 of 2) many": true, "details    some.log\n": true, "guessed": true,
				"  9. many": count >= 9, "  and 21 more\n": count == 30, "a detail": false, "behaviour": false,
			} {
				if strings.Contains(text, part) != want {
					t.Errorf("%d findings, %d columns: want %q to be present: %v, got\n%s", count, width, part, want, text)
				}
			}
		}
	}
}
