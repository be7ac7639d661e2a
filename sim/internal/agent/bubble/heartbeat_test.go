package bubble

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A sleepingEngine sleeps once, for a day, and counts the heartbeats.
type sleepingEngine struct{ heartbeats int }

func (d *sleepingEngine) Quiesced(now time.Duration, _ []protocol.Arrival) protocol.Turn {
	return protocol.Turn{Until: 24 * time.Hour, Done: now >= 24*time.Hour}
}

func (d *sleepingEngine) heartbeat() { d.heartbeats++ }

// An engine in another process gets a heartbeat for every hour of a long sleep, because a sleep
// during which many timers fire takes real time.
func TestHeartbeats(t *testing.T) {
	d := new(sleepingEngine)
	rep := Run(func(time.Time) protocol.Engine { return d }, Options{T: t})
	if !rep.Clean() || d.heartbeats != 23 {
		t.Errorf("report %+v, %d heartbeats in 24 hours, want one after each hour but the last", rep, d.heartbeats)
	}
}
