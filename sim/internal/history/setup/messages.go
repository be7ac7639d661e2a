package setup

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// maxLogLines is how many log lines a notice quotes.
const maxLogLines = 5

// LastLogLines returns the last distinct lines that a process logged.
func LastLogLines(run *engine.Trace, process string) (lines []string) {
	for _, n := range slices.Backward(run.Notes) {
		if n.Process == process && n.Source == protocol.SourceLog && len(lines) < maxLogLines && !slices.Contains(lines, n.Text) {
			lines = append(lines, n.Text)
		}
	}
	slices.Reverse(lines)
	return lines
}

// WithLog appends the last log lines of a process to text, as the details of a notice.
func WithLog(text string, run *engine.Trace, process string) []string {
	lines := LastLogLines(run, process)
	if len(lines) == 0 {
		return []string{text}
	}
	all := []string{text + "; its last log lines:"}
	for _, line := range lines {
		all = append(all, "  "+line)
	}
	return all
}
