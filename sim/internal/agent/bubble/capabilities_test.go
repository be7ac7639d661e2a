package bubble

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// A noteCollector starts one process, and ends the run when that process has blocked.
type noteCollector struct {
	hasStarted bool
	notes      []string
}

func (c *noteCollector) Quiesced(_ time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	if !c.hasStarted {
		c.hasStarted = true
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "operator"}}}
	}
	for _, a := range arrivals {
		c.notes = append(c.notes, a.Process+" "+a.Source+" "+a.Text)
	}
	return protocol.Turn{Done: true}
}

func TestEachRunReportsMissingCapabilities(t *testing.T) {
	self.MissingCapabilities = []string{"queue-tracing", "specs"}
	defer func() { self.MissingCapabilities = nil }()
	program := func(ctx context.Context, _ *agent.Env) error {
		<-ctx.Done()
		return nil
	}
	want := []string{"operator (missing capability) queue-tracing", "operator (missing capability) specs"}
	for range 2 {
		c := &noteCollector{}
		Run(func(time.Time) protocol.Engine { return c }, Options{T: t, Programs: map[string]agent.Program{"operator": program}})
		if !slices.Equal(c.notes, want) {
			t.Errorf("got the notes %q, want %q", c.notes, want)
		}
	}
}
