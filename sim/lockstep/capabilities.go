package lockstep

// missingCapabilities names what this binary lacks because a patch of a library was left out. Package build sets the
// variable in a file that it adds to its copy of this package.
var missingCapabilities []string

// These names repeat those of sim/internal/run/capability, which this package may not import.
const (
	sourceMissingCapability = "(missing capability)"
	queueTracing            = "queue-tracing"
)

// reportMissingCapabilities sends the engine one note for each. The binary itself reports them, because the command
// that runs a cached or bundled binary has not seen its build.
func (p *process) reportMissingCapabilities() {
	for _, name := range missingCapabilities {
		note := Arrival{Kind: Note, Process: p.name, Source: sourceMissingCapability, Text: name}
		p.run.inbox.add(inboxEntry{Arrival: note})
	}
}
