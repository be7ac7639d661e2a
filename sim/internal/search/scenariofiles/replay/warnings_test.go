package replay

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
)

// warned returns the results of two variants of a.yaml and of one run of b.yaml.
func warned(r *PlanRunner) []report.Result {
	reviews := make([]checklint.Review, 3)
	reviews[0].Add(scenario.Pos{File: "a.yaml", Line: 1}, "")
	reviews[1].Add(scenario.Pos{File: "a.yaml", Line: 1}, "the other variant exercises this")
	reviews[2].Add(scenario.Pos{File: "b.yaml", Line: 2, Column: 3}, "never existed")
	for i := range reviews {
		reviews[i].Add(scenario.Pos{File: "vmreplay.yaml", Line: 1}, "unused")
	}
	var runs []*page.Run
	for _, path := range []string{"a.yaml", "a.yaml", "b.yaml"} {
		runs = append(runs, &page.Run{Result: report.Result{Scenario: path, Path: path, Verdict: report.Pass, Expected: report.Pass}})
	}
	r.addWarnings(runs, reviews)
	return []report.Result{runs[0].Result, runs[1].Result, runs[2].Result}
}

func TestWhichWarningsFailARun(t *testing.T) {
	for _, tc := range []struct {
		runner PlanRunner
		want   []bool
	}{
		{PlanRunner{WholeProject: true}, []bool{true, true, true}},
		{PlanRunner{Strict: true}, []bool{true, true, false}},
		{PlanRunner{Strict: true, WholeProject: true}, []bool{false, true, false}},
	} {
		var got []bool
		for _, r := range warned(&tc.runner) {
			got = append(got, r.AsExpected())
		}
		if !cmp.Equal(got, tc.want) {
			t.Errorf("%+v: the runs are as expected: %v, want %v", tc.runner, got, tc.want)
		}
	}
}

func TestReportsShowWarnings(t *testing.T) {
	for _, strict := range []bool{false, true} {
		results := warned(&PlanRunner{Strict: strict})
		var table, matrix, annotations, markdown, json strings.Builder
		report.Table(&table, results, report.TableOptions{Quiet: true})
		report.Matrix(&matrix, results, report.TableOptions{})
		report.Annotations(&annotations, results)
		report.Markdown(&markdown, results)
		report.JSON(&json, results)
		for _, text := range []string{table.String(), matrix.String(), annotations.String(), markdown.String(), json.String()} {
			if !strings.Contains(text, "never existed") {
				t.Errorf("strict %v: want the warning in\n%s", strict, text)
			}
		}
		if !strings.HasSuffix(table.String(), "; 1 warning\n") || !strings.Contains(annotations.String(), "file=b.yaml,line=2,col=3") {
			t.Errorf("strict %v: want the warning in the totals, and annotated at its line, got\n%s%s", strict, &table, &annotations)
		}
	}
}

func TestIgnoredInputsOfAFixture(t *testing.T) {
	ofFixture := checklint.Warning{Pos: scenario.Pos{File: "fixtures/vm.yaml", Line: 7}, Message: "ignored", IsIgnoredInput: true}
	reviews := []checklint.Review{{Warnings: []checklint.Warning{ofFixture}}, {Warnings: []checklint.Warning{ofFixture}}, {Notes: []string{"ignored"}}}
	var runs []*page.Run
	for _, path := range []string{"a.yaml", "b.yaml", "c.yaml"} {
		runs = append(runs, &page.Run{Result: report.Result{Path: path, Verdict: report.Pass, Expected: report.Pass}})
	}
	(&PlanRunner{Strict: true}).addWarnings(runs, reviews)
	if runs[0].AsExpected() || runs[1].AsExpected() {
		t.Errorf("want each run with the fixture to fail, got %q and %q", runs[0].Unexpected, runs[1].Unexpected)
	}
	if noted := runs[2]; !noted.AsExpected() || noted.Remark != "note: ignored" {
		t.Errorf("want a passing run with a note, got %q with the remark %q", noted.Unexpected, noted.Remark)
	}
}
