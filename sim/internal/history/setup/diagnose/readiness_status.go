package diagnose

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// UnreachedPhase explains why a sample is not ready although its phase is no known word: the operator declares
// that phase together with one such as Ready. siblings returns the values that are declared with a value of a
// field. The result is "" if there is no such phase.
func UnreachedPhase(s *discover.Sample, run *engine.Trace, siblings func(field, value string) []string) string {
	for ref, content := range state.Written(s.Process(), run) {
		if !isSample(s, ref) || s.Builtin {
			continue
		}
		status, _ := content["status"].(map[string]any)
		for _, name := range state.PhaseFields {
			if value, _ := status[name].(string); value != "" {
				others := siblings(name, value)
				if i := slices.IndexFunc(others, state.IsGoal); i >= 0 {
					return shorten(fmt.Sprintf("%s: %s, never %s", name, value, others[i]))
				}
			}
		}
	}
	return ""
}
