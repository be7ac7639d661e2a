package replay

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/tree"
)

func TestAControlThatFailsWithoutPatchesIsNoControl(t *testing.T) {
	runs := []page.Run{
		{Result: report.Result{Scenario: "has-a-bug", Variant: tree.None, Verdict: report.Fail}},
		{Result: report.Result{Scenario: "calm", Variant: tree.None, Verdict: report.Pass}},
		{Result: report.Result{Scenario: "calm", Variant: tree.All, Verdict: report.Fail}},
	}
	if got := passingUnpatched([]string{"has-a-bug", "calm"}, runs); !slices.Equal(got, []string{"calm"}) {
		t.Errorf("expected only calm, found %q", got)
	}
}
