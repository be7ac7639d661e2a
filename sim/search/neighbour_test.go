package search

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// The host copes with a pod that it sees late, and with a write that is slow. Both together let the pod
// go before it is held. The run that lacks the later fault is the nearest.
func TestNearestNeighbour(t *testing.T) {
	p := playerFor(t, "testdata/guests.yaml", "none", host)
	schedule := fault.Schedule{
		{Point: "host: create ConfigMap default/a #1", Delay: time.Second},
		{Point: "host: deliver Pod default/a ADDED #1", Delay: time.Second},
	}
	s := NewSearch(p, p.Runner(), Options{})
	s.stopped = func() bool { return false }
	if s.take(1, schedule, p.PlayOne(schedule)); len(s.report.Findings) != 1 {
		t.Fatalf("want one finding, got %v", s.report.Findings)
	}
	why := strings.Join(s.report.Findings[0].Why, "\n")
	for _, want := range []string{"when only this goes wrong (host: deliver Pod default/a ADDED #1", "this had failed: patch Pod default/a"} {
		if !strings.Contains(why, want) {
			t.Errorf("want %q in\n%s", want, why)
		}
	}
}
