package faults

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// The controller tolerates a late Pod event or a slow write, but with both, the pod is deleted
// before it has the finalizer. The nearest passing run is the one without the later fault.
func TestNearestNeighbour(t *testing.T) {
	p := playerFor(t, "testdata/guests.yaml", "none", host)
	schedule := fault.Schedule{
		{Point: "host: create ConfigMap default/a #1", Delay: time.Second},
		{Point: "host: deliver Pod default/a ADDED #1", Delay: time.Second},
	}
	s := NewSearch(p, p.Runner(), Options{})
	if s.recordFailure(1, schedule, p.PlayOne(schedule)); len(s.report.Findings) != 1 {
		t.Fatalf("want one finding, got %v", s.report.Findings)
	}
	why := strings.Join(s.report.Findings[0].Why, "\n")
	for _, want := range []string{"in a passing run with fewer faults (host: deliver Pod default/a ADDED #1", "this request failed: patch Pod default/a"} {
		if !strings.Contains(why, want) {
			t.Errorf("want %q in\n%s", want, why)
		}
	}
}
