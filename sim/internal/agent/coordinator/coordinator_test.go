package coordinator

import (
	"errors"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

type quiesced func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn

func (f quiesced) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	return f(now, arrivals)
}

// A scriptedLink is a fake child connection that sends a fixed list of queries.
type scriptedLink struct{ asks []ipc.Query }

func (*scriptedLink) Send(*ipc.Frame) error { return nil }

func (w *scriptedLink) Receive() (*ipc.Frame, error) {
	if len(w.asks) == 0 {
		return &ipc.Frame{End: &protocol.Report{}}, nil
	}
	a := w.asks[0]
	w.asks = w.asks[1:]
	return &ipc.Frame{Ask: &a}, nil
}

// The engine sees a child's batched messages at their original times. If the engine acts earlier
// than its Turn.Lookahead promised, the run ends.
func TestCoordinatorCallsEngine(t *testing.T) {
	const s = time.Second
	note, act := []protocol.Arrival{{Kind: protocol.Note}}, []protocol.Action{{Kind: protocol.Respond, ID: 1}}
	tests := []struct {
		name  string
		turns []protocol.Turn
		asks  []ipc.Query
		want  []time.Duration // the times at which the engine is called
		err   error
	}{
		{"in order", []protocol.Turn{{Until: 9 * s}, {Until: 9 * s}, {Done: true}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 1 * s, Arrivals: note}, {Now: 5 * s, Arrivals: note}, {Now: 6 * s}}, Next: never}}, []time.Duration{0, 1 * s, 5 * s}, nil},
		{"sent without a query", []protocol.Turn{{Until: 9 * s}, {Until: 9 * s}, {Done: true}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 1 * s, Arrivals: note}}, NoReply: true}, {Points: []ipc.QuiescentPoint{{Now: 5 * s, Arrivals: note}}, Next: never}}, []time.Duration{0, 1 * s, 5 * s}, nil},
		{"ended by arrivals sent without a query", []protocol.Turn{{Until: 9 * s}, {Done: true}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 1 * s, Arrivals: note}}, NoReply: true}, {Points: []ipc.QuiescentPoint{{Now: 5 * s, Arrivals: note}}, Next: never}}, []time.Duration{0, 1 * s}, nil},
		{"no timer before the engine acts", []protocol.Turn{{Until: 9 * s}, {Done: true}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 1 * s}}, Next: never}}, []time.Duration{0, 9 * s}, nil},
		{"acts within its lookahead", []protocol.Turn{{Until: 9 * s}, {Until: 9 * s, Actions: act}},
			[]ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 1 * s, Arrivals: note}, {Now: 5 * s, Arrivals: note}}}}, []time.Duration{0, 1 * s}, errBrokenLookahead},
		{"query after the deadline", []protocol.Turn{{Until: 5 * s}}, []ipc.Query{{Points: []ipc.QuiescentPoint{{Now: 6 * s, Arrivals: note}}}}, []time.Duration{0}, errProtocol},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got []time.Duration
			c := &coordinator{Ensemble: &Ensemble{}, peers: []*peer{{Link: &scriptedLink{test.asks}}}}
			c.engine = quiesced(func(now time.Duration, _ []protocol.Arrival) protocol.Turn {
				got = append(got, now)
				return test.turns[len(got)-1]
			})
			c.peers[0].next = 1 // the peer has a timer due
			var err error
			for !c.turn.Done && err == nil {
				err = c.step()
			}
			if !errors.Is(err, test.err) {
				t.Errorf("error %v, want %v", err, test.err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the engine was called at other times (-want +got):\n%s", diff)
			}
		})
	}
}

// While the coordinator waits for a child, the watchdog counts the child's CPU time, not its own.
func TestWatchdogCountsChildCPUTime(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports the CPU time of other processes")
	}
	worked := func(script string) (*coordinator, func()) {
		cmd := exec.Command("sh", "-c", script)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		c := &coordinator{}
		c.awaited.Store(&peer{child: &child{process: cmd.Process}})
		return c, func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }
	}
	busy, end := worked("while :; do :; done")
	defer end()
	idle, end := worked("exec sleep 60")
	defer end()
	for busy.CPUUsed() < 300*time.Millisecond {
	}
	if did := idle.CPUUsed(); did > 100*time.Millisecond {
		t.Errorf("a sleeping child used %v of CPU time", did)
	}
}
