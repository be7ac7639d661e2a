package replay

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

var (
	green = report.Result{Scenario: "calm", Path: "calm.yaml", Variant: "all", Verdict: report.Pass, Expected: report.Pass}
	red   = report.Result{Scenario: "bug", Path: "bug.yaml", Variant: "all", Verdict: report.Fail, Expected: report.Pass, Unexpected: "found red", Cause: "0badc0de"}
	hung  = report.Result{Scenario: "spin", Path: "spin.yaml", Variant: "all", Verdict: report.Fail, Expected: report.Pass, Status: report.Hung}
)

func entry(kind verdict.Kind, name string, result verdict.ItemResult, reason string) verdict.Entry {
	return verdict.Entry{Item: verdict.Item{Kind: kind, Name: name}, Result: result, Reason: reason}
}

func TestReportsAgreeWithTheRecord(t *testing.T) {
	passed := verdict.Entry{Item: ItemOf(green), Result: verdict.Passed}
	for _, c := range []struct {
		name    string
		runs    []report.Result
		entries []verdict.Entry
		// failures are the texts of the unexpected runs in the reports.
		failures []string
	}{
		{"everything passes", []report.Result{green}, []verdict.Entry{passed}, nil},
		{"nothing is recorded", []report.Result{green}, nil, []string{"no verdict: nothing was tested"}},
		{"a run shows its own failure", []report.Result{green, red}, []verdict.Entry{{Item: ItemOf(red), Result: verdict.Failed}}, []string{"found red"}},
		{"a run shows its finding", []report.Result{red}, []verdict.Entry{entry(verdict.Finding, "0badc0de", verdict.Failed, "")}, []string{"found red"}},
		{"a finding has no run", []report.Result{red}, []verdict.Entry{entry(verdict.Finding, "12345678", verdict.Failed, "a leak")}, []string{"found red", "a leak"}},
		{"a requirement fails", []report.Result{green}, []verdict.Entry{passed, entry(verdict.Requirement, "--min-coverage", verdict.Failed, "found 3%")}, []string{"found 3%"}},
		{"a green run hides no failure of its item", []report.Result{green}, []verdict.Entry{{Item: ItemOf(green), Result: verdict.Failed, Reason: "a warning"}}, []string{"a warning"}},
		{
			"runs never start", []report.Result{green},
			[]verdict.Entry{passed, entry(verdict.Scenario, "a", verdict.NotStarted, ""), entry(verdict.Scenario, "b", verdict.NotStarted, "")},
			[]string{"2 did not start: a, b"},
		},
		{"the command lets failures pass", []report.Result{red, hung}, []verdict.Entry{passed}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			record := verdict.NewRecord()
			for _, e := range c.entries {
				record.Set(e.Item, e.Result, e.Reason)
			}
			var runs []page.Run
			for _, r := range c.runs {
				runs = append(runs, page.Run{Result: r})
			}
			listed := Agree(Agree(runs, record), record)
			var failures []string
			for _, r := range slices.DeleteFunc(page.Results(listed), report.Result.AsExpected) {
				failures = append(failures, r.Unexpected)
			}
			if !slices.Equal(failures, c.failures) {
				t.Errorf("expected the failures %q, found %q", c.failures, failures)
			}
			expectColour(t, listed, record.Passed())
		})
	}
}

// expectColour checks that each format shows a failure exactly if the command does not pass.
func expectColour(t *testing.T, runs []page.Run, passes bool) {
	t.Helper()
	for name, format := range map[string]struct {
		write func(io.Writer, []report.Result) error
		red   string
	}{
		"json": {report.JSON, `\A{\s*"ok": false`}, "junit": {report.JUnit, `<failure|<error`},
		"github": {report.Annotations, `::error`}, "markdown": {report.Markdown, `\*\*[1-9]\d* unexpected`},
	} {
		var text strings.Builder
		if err := format.write(&text, page.Results(runs)); err != nil {
			t.Fatal(err)
		}
		if isRed := regexp.MustCompile(format.red).MatchString(text.String()); isRed == passes {
			t.Errorf("%s: expected a green report: %v, found\n%s", name, passes, &text)
		}
	}
}

func TestAPlannedRunWithoutAResultGivesNoVerdict(t *testing.T) {
	sc := &run.LoadedScenario{Scenario: &scenario.Scenario{}}
	sc.Metadata.Name, sc.Pos.File = green.Scenario, green.Path
	for code, variants := range map[int][]string{0: {"all"}, 3: {"all", "none"}} {
		var cases []scenariofiles.PlannedRun
		for _, variant := range variants {
			cases = append(cases, scenariofiles.PlannedRun{Scenario: sc, Variant: variant})
		}
		record := Plan(cases)
		RecordResults(record, green)
		if found := record.Code().Int(); found != code {
			t.Errorf("the variants %q: expected exit code %d, found %d", variants, code, found)
		}
	}
}
