package agent_test

import (
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An abort ends a run whether its child answers or is in a busy loop, and later runs start no process.
func TestAbort(t *testing.T) {
	for _, program := range []string{"bursts", "spins"} {
		t.Run(program, func(t *testing.T) {
			r, started := remote(t, program)
			abort, s := make(chan struct{}), minute()
			abortSoon := sync.OnceFunc(func() { time.AfterFunc(200*time.Millisecond, func() { close(abort) }) })
			endless := engineFunc(func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
				abortSoon()
				turn := s.Quiesced(now, arrivals)
				turn.Done = false
				return turn
			})
			o := bubble.Options{Stuck: time.Hour, Abort: abort}
			for range 2 {
				if report := r.Run(func(time.Time) protocol.Engine { return endless }, o); !report.Aborted || report.Clean() {
					t.Errorf("expected an aborted run, found %+v", report)
				}
			}
			if *started != 1 {
				t.Errorf("expected one child process, found %d", *started)
			}
		})
	}
}
