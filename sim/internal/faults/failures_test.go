package faults

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
)

// With Options.First, a search that stops at its first finding reports no baseline entry as gone,
// and a known finding does not end the search.
func TestFirstWithBaseline(t *testing.T) {
	o := Options{Budget: 12, Depth: 1, First: true, Baseline: []findings.Known{{ID: "later", Scenario: "web"}}}
	r := searched(t, "none", o)
	if r.New() != 1 || len(r.Gone) > 0 {
		t.Fatalf("%d new, %v gone", r.New(), r.Gone)
	}
	o.Baseline[0].ID = r.Findings[0].ID
	if on := searched(t, "none", o); on.Schedules.Total() <= r.Schedules.Total() {
		t.Error("the search ends at a cause that is known")
	}
}

// With Options.First, a further cause of an accepted mistake must not end the search.
func TestAcceptedCauseCoversItsMistake(t *testing.T) {
	causeOf := func(mistake, write string) findings.Finding {
		c := rootcause.Cause{Check: "ready", Difference: &rootcause.WriteDifference{Write: write}}
		f := findings.Finding{ID: mistake, Cause: c, FormerIDs: []string{c.ID()}}
		findings.Attach(&f, origin{causeID: c.ID()})
		return f
	}
	create, update, other := causeOf("m", "create"), causeOf("m", "update"), causeOf("n", "delete")
	s := &Search{o: Options{Baseline: []findings.Known{{ID: create.Cause.ID()}}}, report: &findings.Report{}, failures: map[string]*failure{}}
	for _, f := range []findings.Finding{create, update, other} {
		s.report.Findings, s.failures[f.Cause.ID()] = append(s.report.Findings, f), &failure{}
		if got := s.hasNewFailure(); got != (f.ID == other.ID) {
			t.Errorf("after the %s: got %t", f.Cause.Difference.Write, got)
		}
	}
}
