package check

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

func TestKeysReportDroppedKey(t *testing.T) {
	trace := droppedKeyTrace()
	keys := Keys(trace, trace.End)
	var k *Key
	for i := range keys {
		if keys[i].Name == "default/widget" {
			k = keys[i]
		}
	}
	if k == nil || k.State() != KeyDropped || len(k.Attempts) != 2 {
		t.Fatalf("expected a dropped key of two attempts, found %+v", keys)
	}
	var missed []string
	for _, of := range k.Missed() {
		missed = append(missed, trace.Steps[of[0]].Point.Object)
	}
	// Compare the first event for each object, as the explanation prints it.
	if diff := cmp.Diff([]string{"default/target", "node-b"}, missed); diff != "" {
		t.Errorf("missed deliveries (-want +got):\n%s", diff)
	}
}

func TestKeysReportBackoff(t *testing.T) {
	var y traceBuilder
	y.queue(0, "a", protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
	y.queue(5*ms, "a", protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
	y.queue(15*ms, "a", protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
	y.queue(s, "a", protocol.QueueAdd, protocol.QueueGet)
	y.End = 2 * s
	keys := Keys(&y.Trace, y.End)
	if len(keys) != 1 {
		t.Fatalf("expected one key, found %d", len(keys))
	}
	type row struct {
		Start, End, Delay time.Duration
		Running           bool
	}
	var got []row
	for _, a := range keys[0].Attempts {
		got = append(got, row{a.Start, a.End, a.Delay, a.Running})
	}
	want := []row{{0, 0, 0, false}, {5 * ms, 5 * ms, 5 * ms, false}, {15 * ms, 15 * ms, 10 * ms, false}, {s, 2 * s, 0, true}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("attempts (-want +got):\n%s", diff)
	}
	if keys[0].State() == KeyDropped {
		t.Error("a key in work is not dropped")
	}
}
