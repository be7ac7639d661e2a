package faults

import (
	"testing"
	"time"
)

// PCT must not delay a pod's creation past its deletion. That would be a different scenario, not a
// race.
func TestPCTKeepsTheUsersOrder(t *testing.T) {
	pct := playerFor(t, "testdata/guests.yaml", "none", host).generator().pct(2, 0, nil)
	for i := range uint64(500) {
		late := map[string]time.Duration{}
		for _, f := range pct.schedule(1, i) {
			late[f.Point] = f.Delay
		}
		if made, deleted := time.Second+late["user: apply Pod default/a #1"], 3*time.Second+late["user: delete Pod default/a #1"]; made >= deleted {
			t.Fatalf("schedule %d makes the pod at %s, and deletes it at %s", i, made, deleted)
		}
	}
}
