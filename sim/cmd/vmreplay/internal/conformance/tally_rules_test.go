package conformance

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestTally checks that the summary names every excluded run.
func TestTally(t *testing.T) {
	p, q := namedRun(t, "kube-ovn/live-migration/none"), namedRun(t, "kube-ovn/same-node/none")
	c := newTally("kube-ovn")
	c.add(p, true)
	c.add(q, false)
	c.exclude(p, excludedTooLong)
	c.exclude(namedRun(t, "kube-ovn/two-migrations/none"), excludedTiming)
	want := [][2]string{
		{"scenarios agreed", "1 of 2 runs of kube-ovn, in 2 of its 3 scenarios; 2 runs excluded"},
		{"  excluded", "1 runs of kube-ovn that are sensitive to timing: two-migrations (1)"},
		{"  excluded", "1 runs of kube-ovn that exceed the time limit: live-migration (1)"},
	}
	if diff := cmp.Diff(want, c.lines()); diff != "" {
		t.Errorf("lines of the summary (-want +found):\n%s", diff)
	}
}
