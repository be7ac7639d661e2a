package faults

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// With Options.First, a search that stops at its first finding reports no baseline entry as gone,
// and a known finding does not end the search.
func TestFirstWithBaseline(t *testing.T) {
	o := Options{Budget: 12, Depth: 1, First: true, Baseline: []finding.Known{{ID: "later", Scenario: "web"}}}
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
	causeOf := func(mistake, write string) finding.Finding {
		c := cause.Cause{Check: "ready", Difference: &cause.WriteDifference{Write: write}}
		f := finding.Finding{ID: mistake, Cause: c, FormerIDs: []string{c.ID()}}
		f.Attach(origin{causeID: c.ID()})
		return f
	}
	create, update, other := causeOf("m", "create"), causeOf("m", "update"), causeOf("n", "delete")
	s := &Search{o: Options{Baseline: []finding.Known{{ID: create.Cause.ID()}}}, report: &finding.Report{}, failures: map[string]*failure{}}
	for _, f := range []finding.Finding{create, update, other} {
		s.report.Findings, s.failures[f.Cause.ID()] = append(s.report.Findings, f), &failure{}
		if got := s.hasNewFailure(); got != (f.ID == other.ID) {
			t.Errorf("after the %s: got %t", f.Cause.Difference.Write, got)
		}
	}
}
