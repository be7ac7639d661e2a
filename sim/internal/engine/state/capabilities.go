package state

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// MissingCapabilities returns what any process of a run lacks. t may be nil.
func MissingCapabilities(t *engine.Trace) (missing capability.MissingSet) {
	if t == nil {
		return nil
	}
	for _, n := range t.MissingCapabilities {
		missing = missing.With(capability.Capability(n.Text))
	}
	return missing
}

// UntracedProcesses returns the processes whose work queues a trace does not show because a capability is missing. A binding
// that wraps its own queues needs no capability.
func UntracedProcesses(t *engine.Trace) (processes []string) {
	for _, missing := range t.MissingCapabilities {
		takesKey := func(n engine.Note) bool { return n.Process == missing.Process && n.Op == protocol.QueueGet }
		if capability.Capability(missing.Text) == capability.QueueTracing && !slices.ContainsFunc(t.Notes, takesKey) {
			processes = append(processes, missing.Process)
		}
	}
	return processes
}
