package render

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
)

const createCode = "package p\n\nfunc (r *R) create() error {\n\tif exists(job) {\n\n\t\treturn nil\n\t}\n\treturn r.make()\n}\n"

func sourceFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "create.go")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestText(t *testing.T) {
	t.Chdir(filepath.Dir(sourceFile(t, createCode)))
	f := Description{
		Number: 1, ID: "3f9a12c4", Title: `TestRun sample stays "initialized"`, Consequence: consequence.Drift,
		Lasts: "the state never recovers", Affects: []string{"Job spec.parallelism", "Job spec.suspend"},
		Trigger: []string{"creating Job sample-4 fails once with 500"}, Effect: []string{"Job sample-4 is missing"},
		Cause: []string{"the retry returns without an error"}, Source: Quote("create.go", 6, "(*R).create"),
		Replay: "vmreplay run 3f9a12c4", Also: []string{"when it crashes"}, Details: []string{"a call stack"},
	}
	want := `1. TestRun sample stays "initialized"                                               drift   3f9a12c4
   Trigger  creating Job sample-4 fails once with 500
   Effect   Job sample-4 is missing
            the state never recovers
            also affects Job spec.parallelism, Job spec.suspend
   Cause    the retry returns without an error
            create.go:6 in (*R).create
              4 | if exists(job) {
            > 6 |   return nil
   Replay   vmreplay run 3f9a12c4
`
	if diff := cmp.Diff(want, f.Text()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if text := f.Render(Layout{Verbose: true}); !strings.Contains(text, "when it crashes") || !strings.Contains(text, "a call stack") {
		t.Errorf("want the other ways and the details in\n%s", text)
	}
}

func TestAffectedFieldsTakeOneLine(t *testing.T) {
	f := Description{ID: "a", Effect: []string{"it is old"}, Lasts: "it stays", Affects: []string{"spec.instances", "spec.resources", "spec.storage"}}
	if text := f.Render(Layout{Width: 52}); !strings.Contains(text, " also affects spec.instances and 2 more\n") {
		t.Errorf("want the fields that fit, and the number of the others:\n%s", text)
	}
	if text := f.Markdown(); !strings.Contains(text, "**Effect:** it is old; it stays; also affects spec.instances, spec.resources, spec.storage\n") {
		t.Errorf("want all fields after the effect:\n%s", text)
	}
}

func TestMinorFindingsBesideWorseOnesTakeOneLine(t *testing.T) {
	f := Description{Number: 1, ID: "3f9a12c4", Title: "Service shop is left behind after the WebApp changes", Consequence: consequence.Minor}
	if got, want := f.Render(BesideWorse(Layout{Width: 50, FoldMinor: true}, consequence.Drift)), "1. Service shop is left behind …  minor   3f9a12c4\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, verbose := range []bool{false, true} {
		l := BesideWorse(Layout{FoldMinor: true, Verbose: verbose}, consequence.Drift)
		var markdown strings.Builder
		if err := Summarize([]SearchSummary{{Findings: []Description{f}}}).WriteMarkdownAs(&markdown, l); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{f.Render(l), markdown.String()} {
			if strings.Contains(text, "Trigger") != verbose || !strings.Contains(text, "minor") {
				t.Errorf("verbose is %t, got\n%s", verbose, text)
			}
		}
	}
}

func TestSARIFLevelFollowsTheConsequence(t *testing.T) {
	for level, want := range map[consequence.Level]string{consequence.Minor: "note", consequence.WrongStatus: "warning", consequence.Drift: "error", consequence.Outage: "error"} {
		if r := sarifResults(t, Description{ID: "a", Consequence: consequence.Minor}, Description{ID: "a", Consequence: level}); len(r) != 1 || r[0].Level != want {
			t.Errorf("%s: got %+v, want one %s", level, r, want)
		}
	}
}

// filledWith returns a finding that has a text in every place that the code under test can reach.
func filledWith(text string) *Description {
	many := slices.Repeat([]string{text}, 40)
	return &Description{
		Number: 1234, ID: "3f9a12c4", Title: text, Consequence: consequence.WrongStatus, Lasts: text, Affects: many, Known: true, Doubt: text, Remedy: text, Scenario: text,
		Trigger: many, Effect: many, Cause: many, Notes: many, Replay: "vmreplay run 3f9a12c4",
		Source: &Excerpt{File: text, Line: 12345, Function: text, Lines: []SourceLine{{12344, text}, {12345, text}}},
	}
}

const markup = "```\n# <img src=x> [a](b) @all \x1b[2J\u202e\r\x00\xff"

func TestTextKeepsItsLimits(t *testing.T) {
	for _, text := range []string{"", "a", strings.Repeat("word ", 500), strings.Repeat("x", 5000), strings.Repeat("漢字", 300), strings.Repeat("\t\n", 99) + "a", strings.Repeat(markup, 30)} {
		for _, width := range []int{0, 1, 40, 80, 200} {
			l := Layout{Width: width}
			got := filledWith(text).Render(l)
			lines := strings.Split(strings.TrimSuffix(got, "\n"), "\n")
			if len(lines) > MaxLines || !strings.Contains(got, "3f9a12c4\n") || !strings.HasPrefix(lines[len(lines)-1], "   Replay") {
				t.Errorf("width %d: want at most %d lines, with the ID and the replay command:\n%s", width, MaxLines, got)
			}
			for _, line := range lines[:len(lines)-1] {
				if n := len([]rune(line)) + strings.Count(line, "漢") + strings.Count(line, "字"); n > l.columns() || strings.ContainsAny(line, "\x1b\x00\r\t\u202e") {
					t.Errorf("width %d: got %d columns or a control character in %q", width, n, line)
				}
			}
		}
	}
}

func TestMarkupStaysText(t *testing.T) {
	f := filledWith(markup)
	fence := ""
	for line := range strings.Lines(f.Markdown()) {
		switch {
		case strings.ContainsAny(line, "\x1b\x00\r\u202e"):
			t.Errorf("got a control character in %q", line)
		case fence != "" && line == fence+"\n":
			fence = ""
		case fence != "" && strings.Contains(line, fence):
			t.Errorf("%q can end the code block", line)
		case fence != "":
		case strings.HasPrefix(line, "```"):
			fence = strings.TrimRight(line, "texsh\n")
		case strings.Contains(line, "<") || strings.Contains(line, "](") || strings.Contains(line, " @") || strings.HasPrefix(line, "# "):
			t.Errorf("got markup in %q", line)
		}
	}
	if fence != "" {
		t.Errorf("a code block is not closed:\n%s", f.Markdown())
	}
	if m := sarifResults(t, *f)[0].Message; strings.Count(m.Text, "](") != strings.Count(m.Text, `\](`) || strings.Contains(m.Text, "\x1b") || m.Markdown == "" {
		t.Errorf("got a link or a control character in the SARIF message:\n%s", m.Text)
	}
}

type sarifResult struct {
	Level   string
	Message struct{ Text, Markdown string }
}

func sarifResults(t *testing.T, findings ...Description) []sarifResult {
	t.Helper()
	var text strings.Builder
	var log struct {
		Runs []struct{ Results []sarifResult }
	}
	if err := WriteSARIF(&text, []SearchSummary{{Findings: findings}}); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(text.String()), &log); err != nil {
		t.Fatal(err)
	}
	return log.Runs[0].Results
}

func TestSARIFHasAReplayForAnotherMachine(t *testing.T) {
	r := sarifResults(t, Description{ID: "a", Replay: "here", Elsewhere: "anywhere"}, Description{ID: "b", Doubt: "a sidecar"})
	if m := r[0].Message; r[0].Level != "error" || !strings.HasSuffix(m.Text, "Replay   anywhere\n") || !strings.Contains(m.Markdown, "\nanywhere\n") || r[1].Level != "note" {
		t.Errorf("want an error with the portable command, and a note: %+v", r)
	}
}

func TestSARIFPathsAreRelativeToTheRepositoryOfTheSource(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{"work/.git", "work/clone/.git", "repo/.git", "repo/op/cmd", "export/op/cmd", "elsewhere"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct{ from, module, want string }{
		{"repo", "op", "op/cmd/main.go"},
		{"repo/op/cmd", "..", "op/cmd/main.go"},
		{"elsewhere", "../repo/op", "op/cmd/main.go"},
		{"work", filepath.Join(dir, "repo/op"), "op/cmd/main.go"},
		{"work", "clone", "cmd/main.go"},
		{"export", "op", "op/cmd/main.go"},
		{"elsewhere", "../export/op", "cmd/main.go"},
	} {
		t.Chdir(filepath.Join(dir, test.from))
		file := filepath.Join(test.module, "cmd/main.go")
		f := Description{ID: "a", Source: &Excerpt{File: file, Line: 7}, Locations: []Location{{file, 7}}}
		var text strings.Builder
		if err := WriteSARIF(&text, []SearchSummary{{File: filepath.Join(test.module, "go.mod"), Module: test.module, Findings: []Description{f}}}); err != nil {
			t.Fatal(err)
		}
		if got := text.String(); !strings.Contains(got, `"uri": "`+test.want+`"`) || !strings.Contains(got, " "+test.want+":7") || strings.Contains(got, "../") || strings.Contains(got, dir) {
			t.Errorf("%s from %s: want %s and no path of this machine, got\n%s", test.module, test.from, test.want, got)
		}
	}
}

func TestQuoteShowsNoWrongLine(t *testing.T) {
	path := sourceFile(t, createCode)
	for name, e := range map[string]*Excerpt{
		"another function": Quote(path, 6, "(*R).delete"), "no function": Quote(path, 1, "create"), "past the end": Quote(path, 99, ""),
		"no file": Quote(path+"x", 6, ""), "not Go": Quote(sourceFile(t, "a\nb\n"), 2, ""),
	} {
		if len(e.Lines) > 0 {
			t.Errorf("%s: got %v", name, e.Lines)
		}
	}
	if e := Quote(path, 8, "create"); len(e.Lines) != 1 || e.Lines[0].Number != 8 {
		t.Errorf("got %v, want the line without the closing brace before it", e.Lines)
	}
	f := Description{Source: Quote(path, 6, "(*R).create.func1")}
	if f.DropOutdatedSource(); len(f.Source.Lines) != 2 || len(f.Notes) > 0 {
		t.Fatalf("want two lines and no note:\n%s", f.Text())
	}
	if err := os.WriteFile(path, []byte("// A comment.\n"+createCode), 0o600); err != nil {
		t.Fatal(err)
	}
	if f.DropOutdatedSource(); strings.Contains(f.Text(), " | ") || !strings.Contains(f.Text(), "has changed") {
		t.Errorf("want a note instead of the lines:\n%s", f.Text())
	}
}

func TestSummary(t *testing.T) {
	s := Summarize([]SearchSummary{
		{Schedules: 3, Findings: []Description{
			{Number: 1, ID: "a", Title: "Doubt", Consequence: consequence.Outage, Doubt: "a sidecar", Remedy: "run it"},
			{Number: 2, ID: "b", Title: "Mild", Consequence: consequence.Minor, Rank: consequence.NeverRecovers},
			{ID: "c", Title: "Accepted", Consequence: consequence.Outage, Known: true},
		}},
		{Schedules: 4, Findings: []Description{{ID: "b", Title: "Mild", Consequence: consequence.Minor, Known: true}, {ID: "d", Title: "Bad", Consequence: consequence.Drift, Rank: consequence.UntilResync, Replay: ReplayByID("d")}}},
	})
	s.SuggestReplay(true)
	want := `done       2 new findings, 1 known, 1 doubtful (2 scenarios, 7 schedules)
  3. Bad                                                               drift   d
  2. Mild                                                              minor   b
  4. Accepted                                                  known, outage   c
doubtful   these may be due to what the simulation lacks
  1. Doubt                                                          doubtful   a
     needs a sidecar
     to settle it, run it
next       vmreplay show d prints every step of finding 3
           vmreplay debug d replays it under Delve
`
	if diff := cmp.Diff(want, s.Render(Layout{Width: 80})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if again := s.Searches[1].Findings[1]; again.ID != "b" || again.Number != 2 {
		t.Errorf("got %s with number %d, want b with the number of its first occurrence", again.ID, again.Number)
	}
}
