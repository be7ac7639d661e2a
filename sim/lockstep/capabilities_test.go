package lockstep

import (
	"context"
	"slices"
	"testing"
	"time"
)

// A noteCollector starts one process, and ends the run when that process has blocked.
type noteCollector struct {
	hasStarted bool
	notes      []string
}

func (c *noteCollector) Quiesced(_ time.Duration, arrivals []Arrival) Turn {
	if !c.hasStarted {
		c.hasStarted = true
		return Turn{Actions: []Action{{Kind: Start, Process: "operator"}}}
	}
	for _, a := range arrivals {
		c.notes = append(c.notes, a.Process+" "+a.Source+" "+a.Text)
	}
	return Turn{Done: true}
}

func TestEachRunReportsMissingCapabilities(t *testing.T) {
	missingCapabilities = []string{"queue-tracing", "specs"}
	defer func() { missingCapabilities = nil }()
	onWorkQueue = nil
	program := func(ctx context.Context, env *Env) error {
		traceQueues(env)
		<-ctx.Done()
		return nil
	}
	want := []string{"operator (missing capability) queue-tracing", "operator (missing capability) specs"}
	for range 2 {
		c := &noteCollector{}
		Run(func(time.Time) Engine { return c }, Options{T: t, Programs: map[string]Program{"operator": program}})
		if !slices.Equal(c.notes, want) {
			t.Errorf("got the notes %q, want %q", c.notes, want)
		}
	}
	if onWorkQueue != nil {
		t.Error("some queues are traced although others cannot be")
	}
}
