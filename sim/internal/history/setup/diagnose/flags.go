package diagnose

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// Output returns the lines that the operator logged, each once, in the order of their last appearance. An
// operator that exits is restarted, and repeats itself. run may be nil.
func Output(run *engine.Trace) (lines []string) {
	if run == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, n := range slices.Backward(run.Notes) {
		if n.Process == discover.ProgramName && n.Source == protocol.SourceLog && !seen[n.Text] {
			seen[n.Text], lines = true, append(lines, n.Text)
		}
	}
	slices.Reverse(lines)
	return lines
}

// unknownFlag matches the error that the packages flag, pflag and kingpin print for an undefined flag.
var unknownFlag = regexp.MustCompile(`(?:unknown (?:long )?flag:? ['"]?|flag provided but not defined: )-+([\w.-]+)`)

// UnknownFlag returns the name, without dashes, of the last flag that the operator rejected as
// undefined, or "".
func UnknownFlag(run *engine.Trace) string {
	if run == nil {
		return ""
	}
	for _, n := range slices.Backward(run.Notes) {
		if n.Process != discover.ProgramName || !strings.Contains(n.Text, "flag") { // the expression is far slower
			continue
		}
		if found := unknownFlag.FindStringSubmatch(n.Text); found != nil {
			return found[1]
		}
	}
	return ""
}
