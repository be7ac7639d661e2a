package bubble

import (
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// sourceMissingCapability repeats capability.NoteSource, which this package may not import.
const sourceMissingCapability = "(missing capability)"

// reportMissingCapabilities sends the engine one note for each. The binary itself reports them, because the command
// that runs a cached or bundled binary has not seen its build.
func (p *process) reportMissingCapabilities() {
	for _, name := range self.MissingCapabilities {
		note := protocol.Arrival{Kind: protocol.Note, Process: p.name, Source: sourceMissingCapability, Text: name}
		p.run.inbox.add(inboxEntry{Arrival: note})
	}
}
