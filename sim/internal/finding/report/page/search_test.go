package page

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

// searchPage returns the page of a search with every section, in which each text is the given one.
func searchPage(t *testing.T, text string) string {
	t.Helper()
	texts := []string{text}
	bug := overview.PageFinding{
		Number: 1, ID: "new", Title: text, Rank: text, Check: text, Trigger: texts, Effect: texts, Cause: texts, Notes: texts, Also: texts, Details: []string{"details " + text},
		Source: &overview.PageExcerpt{File: text, Function: text, First: 1, Marked: 1, Lines: texts}, Replay: text, Debug: text, Markdown: text,
	}
	doubtful, known := bug, bug
	doubtful.ID, doubtful.Doubt, known.ID, known.Known = "doubtful", text, "known", true
	advice := bug
	advice.ID = "advice"
	advice.IsAdvice = true
	runs := sample(text)
	runs[1].Cause, runs[1].Record.Steps[0].Fault = bug.ID, text
	runs[1].Record.Checks[0].At = 2
	runs[1].Evidence = &overview.PageEvidence{Operators: texts, Failures: []overview.PageFailure{{Check: text, Differences: []overview.PageDifference{
		{Object: engine.Ref{Kind: text, Name: text}, Field: text, Expected: overview.Value{JSON: "<b>"}, Found: overview.Value{State: text}},
	}}}}
	var b bytes.Buffer
	err := Write(&b, runs, Options{Search: &overview.PageSearch{
		Findings: []overview.PageFinding{doubtful, known, advice, bug}, Stopped: text, Remarks: texts, NotExercised: texts, Guesses: texts, Baseline: texts, Next: texts,
		Coverage: &overview.PageCoverage{
			Controllers: []overview.PageController{{Name: text}}, Kinds: []overview.PageKind{{Name: text, State: text}},
			Files: []overview.PageFile{{Name: text, Text: text}}, Blockers: []overview.PageBlocker{{File: text, Source: text, Outcome: text, Needs: text}},
		},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestSearchPageOpensOnItsFindings(t *testing.T) {
	page := searchPage(t, "x")
	var got []string
	for _, m := range regexp.MustCompile(`<(?:section|details)[^>]* id="([^"]+)"|<(?:table|div) class="(matrix|compared|sequence)`).FindAllStringSubmatch(page, -1) {
		got = append(got, m[1]+m[2])
	}
	want := []string{
		"findings", "finding-new", "compared", "sequence", "advice", "finding-advice", "known", "finding-known", "doubtful", "finding-doubtful",
		"coverage", "source-0", "not-exercised", "blockers", "guesses", "baseline", "remarks", "next", "runs", "viewer",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the parts of the page (-want +got):\n%s", diff)
	}
	if !strings.Contains(page, "1 new finding</strong>, 1 known, 1 doubtful, 1 as advice") {
		t.Error("the headline does not count the findings apart")
	}
}

func TestTextOfASearchIsNeverMarkup(t *testing.T) {
	page := searchPage(t, "</textarea>\u202e"+hostile)
	if diff := cmp.Diff(elements(searchPage(t, "harmless")), elements(page)); diff != "" {
		t.Errorf("the elements of the page depend on its texts (-harmless +hostile):\n%s", diff)
	}
	if strings.Contains(page, "\u202e") {
		t.Error("a direction mark is not escaped")
	}
}

// Of a long value, the comparison shows the part that differs.
func TestComparisonOfLongValues(t *testing.T) {
	value := func(middle string) overview.Value {
		return overview.Value{JSON: strings.Repeat("same\n", 50) + middle + strings.Repeat("\nsame", 50)}
	}
	c := newComparison([]overview.PageDifference{{Field: "data.config", Expected: value("new"), Found: value("old")}, {Expected: overview.Value{State: "exists"}}})
	lines := c.Objects[0].Fields[0].Found.Lines
	if len(lines) != maxValueLines+2 || lines[0].Text != "… 48 equal lines" || lines[1].Differs || lines[1+valueContext] != (valueLine{"  old", true}) {
		t.Errorf("want the changed line with its context, found %v", lines)
	}
	if whole := c.Objects[0].Fields[1]; whole.Expected.State != "exists" || whole.Found.State != "absent" {
		t.Errorf("want an object that exists and is absent, found %v", whole)
	}
}
