package ipc

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A Burst stands for several Turns at one instant, each with one watch event. A new watch of a thousand objects would
// otherwise cost a thousand switches between the processes.
//
// The child still lets all goroutines block after each event. As soon as it has a message for the engine, it drops the
// rest of the burst and says how far it has come. The engine then makes the same steps, so a burst does not change a run.
// Only if the child crashes does the trace lack the burst's later events.
type Burst struct {
	At, Lookahead time.Duration
	First         protocol.Action
	Further       []protocol.Action
}

// TurnOf returns the Turn that one action of the burst stands for.
func (b *Burst) TurnOf(a protocol.Action) *protocol.Turn {
	return &protocol.Turn{Actions: []protocol.Action{a}, At: b.At, Until: b.At, Lookahead: b.Lookahead}
}
