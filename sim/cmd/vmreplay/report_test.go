package main

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
)

func TestRunsWithoutVerdictAreReported(t *testing.T) {
	runs := unjudged(report.Result{Scenario: "web"}, &search.Report{NoVerdict: []search.NoVerdict{{Number: 7, Status: report.Hung, Detail: "a lock"}}})
	if len(runs) != 1 || runs[0].AsExpected() || runs[0].Scenario != "web, schedule 7" || runs[0].Detail != "a lock" {
		t.Errorf("want one red run that says what hung, got %+v", runs)
	}
}
