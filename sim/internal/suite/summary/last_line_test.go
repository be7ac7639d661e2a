package summary

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func TestTheLastLineFollowsTheWholeRecord(t *testing.T) {
	for want, added := range map[string]struct {
		kind   verdict.Kind
		result verdict.ItemResult
	}{
		"passed":                              {verdict.Finding, verdict.Passed},
		"failed: 1 saved finding, see above":  {verdict.Finding, verdict.Failed},
		"failed: 1 simulated test, see above": {verdict.Test, verdict.Failed},
		"failed: see above":                   {verdict.Requirement, verdict.Failed},
		"no verdict: see above":               {verdict.Test, verdict.NotStarted},
		"no verdict: bad input, see above":    {verdict.Command, verdict.Rejected},
	} {
		record := verdict.NewRecord()
		record.Set(verdict.Item{Kind: verdict.Package}, verdict.Passed, "")
		record.Set(verdict.Item{Kind: added.kind}, added.result, "")
		if got := LastLine(record); got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}
