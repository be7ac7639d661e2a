package diagnose

import (
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// unknownFlag matches the error that the packages flag, pflag and kingpin print for an undefined flag.
var unknownFlag = regexp.MustCompile(`(?:unknown (?:long )?flag:? ['"]?|flag provided but not defined: )-+([\w.-]+)`)

// UnknownFlag returns the name, without dashes, of the last flag that the operator rejected as
// undefined, or "".
func UnknownFlag(run *engine.Trace) string {
	if run == nil {
		return ""
	}
	for _, n := range slices.Backward(run.Notes) {
		if found := unknownFlag.FindStringSubmatch(n.Text); n.Process == discover.ProgramName && found != nil {
			return found[1]
		}
	}
	return ""
}
