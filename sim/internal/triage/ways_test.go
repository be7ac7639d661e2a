package triage

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/search"
)

// The worst consequence counts wherever it comes among the failures, and whether or not they show new ways to the bug.
func TestFindingHasTheWorstConsequenceOfItsFailures(t *testing.T) {
	const minor, drift, outage = consequence.Minor, consequence.Drift, consequence.Outage
	for _, writes := range [][]string{{"stale", "stale", "stale"}, {"stale", "lost", ""}} {
		for _, levels := range [][]consequence.Level{{outage, drift, minor}, {minor, outage, drift}, {drift, minor, outage}} {
			var c Findings
			for i, write := range writes {
				f := failureOf(write, "ensure")
				f.Consequence = levels[i]
				c.addAll(&faults.Report{Scenario: "a"}, f)
			}
			all := c.All()
			if len(all) != 1 {
				t.Fatalf("%q: expected one finding, found %d", writes, len(all))
			}
			if got := all[0].Consequence; got != outage {
				t.Errorf("%q with %v: expected %v, found %v", writes, levels, outage, got)
			}
		}
	}
}
