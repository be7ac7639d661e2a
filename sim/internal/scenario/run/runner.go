package run

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A Runner executes one run in virtual time (a testing/synctest bubble), in this process or in
// another.
type Runner func(newEngine func(start time.Time) protocol.Engine, o bubble.Options) protocol.Report

// An Aftermath continues a run beyond its end, without further faults, to learn whether a failure
// heals. The checks are evaluated after it, and their deadlines last until then.
type Aftermath struct {
	// Wait is how long the run continues. If it is 0, there is no aftermath.
	Wait time.Duration
	// Restart restarts the controllers at the beginning of the wait.
	Restart bool
}
