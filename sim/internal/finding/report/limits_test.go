package report

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"
)

// failures returns n unexpected results, each with the given detail and its own replay command.
func failures(n int, detail string) []Result {
	rs := make([]Result, n)
	for i := range rs {
		name := fmt.Sprintf("scenario-%d", i)
		rs[i] = Result{Scenario: name, Variant: "none", Verdict: Fail, Expected: Pass, Detail: detail, Replay: "vmreplay run " + name + ".yaml"}
	}
	return rs
}

func TestMarkdownFitsAStepSummary(t *testing.T) {
	for _, test := range []struct {
		name        string
		results     []Result
		allCommands bool
		want        string
	}{
		{"one huge failure", failures(1, strings.Repeat("é", 1<<20)), true, "… truncated"},
		{"many large failures", failures(200, strings.Repeat("x", 10_000)), true, "size limit: the details of 1"},
		{"too many failures", failures(12_000, "x"), false, " unexpected runs; the details of "},
	} {
		t.Run(test.name, func(t *testing.T) {
			var b strings.Builder
			if err := Markdown(&b, test.results); err != nil {
				t.Fatal(err)
			}
			got := b.String()
			if len(got) > maxMarkdown || !utf8.ValidString(got) || strings.Count(got, "```")%2 != 0 {
				t.Errorf("got %d bytes; want at most %d of valid UTF-8, with every code block closed", len(got), maxMarkdown)
			}
			commands := strings.Count(got, "vmreplay run ")
			if commands != strings.Count(got, "\n### ") || commands == 0 || test.allCommands != (commands == len(test.results)) {
				t.Errorf("got %d replay commands for %d failures", commands, len(test.results))
			}
			if !strings.Contains(got, test.want) {
				t.Errorf("want %q; the summary ends in %q", test.want, got[len(got)-200:])
			}
		})
	}
}

func TestLongAnnotationKeepsTheReplayCommand(t *testing.T) {
	for _, unit := range []string{"x", "é", "\x1b", "100%\n"} {
		rs := failures(1, strings.Repeat(unit, 5000))
		var b strings.Builder
		if err := Annotations(&b, rs); err != nil {
			t.Fatal(err)
		}
		_, escaped, _ := strings.Cut(strings.TrimSpace(b.String()[len("::error"):]), "::")
		message, err := url.PathUnescape(escaped)
		if err != nil || len(message) > 4096 || !utf8.ValidString(message) || !strings.HasSuffix(message, "… truncated\n"+rs[0].Replay) {
			t.Errorf("%q: got %d bytes and the error %v; want at most 4096, ending in the replay command", unit, len(message), err)
		}
	}
}
