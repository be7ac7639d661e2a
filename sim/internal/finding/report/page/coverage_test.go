package page

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

func TestAnnotate(t *testing.T) {
	const text = "func é() {\r\n\tif x { y() }\r\n\r\n}"
	got := annotate(text, []overview.PageBlock{
		{StartLine: 1, StartColumn: 11, EndLine: 2, EndColumn: 7, Statements: 1, Reached: true},
		{StartLine: 2, StartColumn: 7, EndLine: 2, EndColumn: 14, Statements: 1},
	})
	want := [][]segment{
		{{notCounted, "func é() "}, {reached, "{"}},
		{{notCounted, "\t"}, {reached, "if x "}, {notReached, "{ y() }"}},
		{},
		{{notCounted, "}"}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// The source of a blocker is kept first, then that of the files with the most statements that did not run.
func TestSourceIsBounded(t *testing.T) {
	file := func(name string, missed, endLine int) overview.PageFile {
		return overview.PageFile{Name: name, Text: strings.Repeat("x", 100), Blocks: []overview.PageBlock{{StartLine: 1, StartColumn: 1, EndLine: endLine, EndColumn: 9, Statements: missed}}}
	}
	c := &overview.PageCoverage{
		Files:    []overview.PageFile{file("blocking", 1, 1), file("little", 2, 1), file("much", 3, 1), file("changed", 4, 2)},
		Blockers: []overview.PageBlocker{{File: "blocking", Line: 1}},
	}
	v, err := newCoverageView(c, 250)
	if err != nil {
		t.Fatal(err)
	}
	want := []sourceView{
		{"changed", overview.Share{Statements: 4}, sourceDiffers}, {"much", overview.Share{Statements: 3}, ""},
		{"little", overview.Share{Statements: 2}, sourceLeftOut}, {"blocking", overview.Share{Statements: 1}, ""},
	}
	if diff := cmp.Diff(want, v.Sources); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if kept, lost := v.Link(c.Blockers[0]), v.Link(overview.PageBlocker{File: "little"}); kept != "source-3-L1" || lost != "" {
		t.Errorf("want a link only to source that the page has, found %q and %q", kept, lost)
	}
}
