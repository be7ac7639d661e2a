package agent_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A line logged long before a crash reaches the engine with its original time, although
// Turn.Lookahead let the child continue without waiting for a reply.
func TestNotesBeforeCrashArrive(t *testing.T) {
	type received struct {
		At   time.Duration
		Kind protocol.ArrivalKind
	}
	var got []received
	engine := engineFunc(func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
		turn := protocol.Turn{Until: time.Hour, Lookahead: time.Millisecond}
		if len(got) == 0 {
			turn.Actions = []protocol.Action{{Kind: protocol.Start, Process: "p"}}
			got = append(got, received{now, "begin"})
		}
		for _, a := range arrivals {
			got = append(got, received{now, a.Kind})
			turn.Done = a.Kind == protocol.Panic
		}
		return turn
	})
	r, _ := remote(t, "speaks and exits")
	rep := r.Run(func(time.Time) protocol.Engine { return engine }, bubble.Options{})
	if !rep.Clean() {
		t.Fatalf("the run did not end cleanly: %+v", rep)
	}
	want := []received{{0, "begin"}, {time.Second, protocol.Note}, {time.Second, protocol.Panic}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the arrivals differ (-want +got):\n%s", diff)
	}
}
