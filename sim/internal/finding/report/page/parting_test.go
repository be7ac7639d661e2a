package page

import (
	"bytes"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// suiteRun returns the run of a test that gets some objects.
func suiteRun(cause, verdict string, objects ...string) Run {
	r := &record.Record{Tester: "test", Lanes: []record.Lane{{Process: "test", Sort: record.LaneRequests}}}
	for _, object := range objects {
		r.Steps = append(r.Steps, record.Step{Process: "test", Verb: "get", Object: object, Name: object, Outcome: "200", State: -1})
	}
	return Run{Result: report.Result{Scenario: "TestOne", Cause: cause, Verdict: verdict}, Record: r}
}

func TestAFindingSaysWhereItsRunsPart(t *testing.T) {
	found := suiteRun("0123abcd", report.Fail, "a", "b", "<img src=x>\x1b")
	for _, c := range []struct {
		runs []Run
		want []string
	}{
		{[]Run{found, suiteRun("", report.Pass, "a", "b", "c")}, []string{"after 2 identical steps", `test: get &lt;img src=x&gt;\x1b → 200`, "Without faults: the test passes", "test: get c"}},
		{[]Run{found, suiteRun("", report.Fail, "a")}, []string{"after 1 identical step<", "Without faults: the test fails", "no more steps"}},
		{[]Run{found, suiteRun("", report.Pass, "a", "b", "<img src=x>\x1b")}, []string{"has the same steps"}},
		{[]Run{found}, []string{"no run without faults to compare with"}},
	} {
		var html bytes.Buffer
		search := &overview.PageSearch{Findings: []overview.PageFinding{{ID: "0123abcd"}}}
		if err := Write(&html, c.runs, Options{Search: search}); err != nil {
			t.Fatal(err)
		}
		for _, want := range c.want {
			if !strings.Contains(html.String(), want) {
				t.Errorf("the page lacks %q", want)
			}
		}
	}
}
