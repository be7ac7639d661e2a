package run

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A Probe is the continuation of a run in which the controllers restart.
type Probe struct {
	// Trace holds the steps of the run, followed by those of the probe.
	Trace *engine.Trace
	// First is the step of the first restart. Second is that of the second, which follows only if
	// the first one wrote anything, or else the length of the trace.
	First, Second int
}

// Wrote reports whether one of the processes changes an object, other than a heartbeat, in the steps.
func Wrote(steps []engine.Step, processes []string) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool { return slices.Contains(processes, s.Point.Process) && IsSignificant(&s) })
}

// IsSignificant reports whether a step changes an object, other than a heartbeat.
func IsSignificant(s *engine.Step) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
		return c.After == nil && c.Ref.Kind != "Event" || c.After != nil && !check.Heartbeat(c.Ref, c.After.Content())
	})
}
