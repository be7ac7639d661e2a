package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// reportWith writes the report of a search with one finding, and returns its path.
func reportWith(t *testing.T, f finding.Finding) string {
	t.Helper()
	f.ID, f.Cause.Check, f.Runs, f.Until = "3f9a12c4", "same-end", 1, "1m0s"
	f.Schedule, f.Narrative, f.Why, f.Code = fault.Schedule{}, []string{}, []string{}, cause.Suspects{}
	r := explore.SingleRun("web", "web.yaml", "none", 1)
	r.Findings = []finding.Finding{f}
	var text strings.Builder
	if err := report.WriteJSON(&text, []*finding.Report{r}); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, map[string]string{"report.json": text.String()})
	return filepath.Join(dir, "report.json")
}

func TestFailOn(t *testing.T) {
	minor := reportWith(t, finding.Finding{Consequence: consequence.Minor, Rank: consequence.NeverRecovers})
	expect(t, []string{"merge", minor}, exitFailed, "minor   3f9a12c4", "Trigger")
	expect(t, []string{"merge", minor, "--verbose"}, exitFailed, "Trigger", "the state never recovers")
	expect(t, []string{"merge", minor, "--fail-on", "minor"}, exitFailed)
	expect(t, []string{"merge", minor, "--fail-on", "wrong-status"}, exitOK, "lets 1 new finding of a lower rank pass")

	earlier := reportWith(t, finding.Finding{Rank: consequence.UntilRestart})
	expect(t, []string{"merge", earlier, "--fail-on", "drift"}, exitFailed, "drift   3f9a12c4")
	expect(t, []string{"merge", earlier, "--fail-on", "outage"}, exitOK)
	expect(t, []string{"merge", reportWith(t, finding.Finding{}), "--fail-on", "outage"}, exitFailed)
}

func TestFailOnWithBadInput(t *testing.T) {
	for _, command := range []string{"try", "diff", "merge", "explore"} {
		expect(t, []string{command, "x", "--fail-on", "severe"}, exitBadInput, "--fail-on", `outage, drift, wrong-status or minor, found "severe"`)
	}
	expect(t, []string{"explore", "x", "--first", "--fail-on", "drift"}, exitBadInput, "leave out one of the two")
	expect(t, []string{"try", "--shard", "1/2", "--fail-on", "drift"}, exitBadInput, "--fail-on: a shard reports no findings")
}
