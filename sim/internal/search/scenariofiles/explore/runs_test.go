package explore

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

func TestInconclusiveRunsAreReported(t *testing.T) {
	runs := inconclusiveRuns(report.Result{Scenario: "web"}, &finding.Report{NoVerdict: []finding.NoVerdict{{Number: 7, Status: report.Hung, Detail: "a lock"}}})
	if len(runs) != 1 || runs[0].AsExpected() || runs[0].Scenario != "web, schedule 7" || runs[0].Detail != "a lock" {
		t.Errorf("want one red run that says what hung, got %+v", runs)
	}
}

func TestAnnotationAtTheCode(t *testing.T) {
	r := report.Result{Checks: []report.Check{{File: "web.yaml", Line: 7}}}
	new(Session).Describe(&r, &finding.Report{Module: "op"}, &finding.Finding{Code: cause.Suspects{{At: []string{"ctl/page.go:88 (*R).make"}}}})
	var b strings.Builder
	if err := report.Annotations(&b, []report.Result{r}); err != nil || !strings.HasPrefix(b.String(), "::error file=op/ctl/page.go,line=88,") {
		t.Errorf("error %v: %s", err, &b)
	}
}
