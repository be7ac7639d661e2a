package effect

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// AddMissing records a gap, once, if a run lacks a capability without which some differences do not show.
func (s *Sheet) AddMissing(missing capability.MissingSet) {
	const text = "requeues could not be compared"
	needed := missing.Among(capability.QueueTracing)
	isKnown := slices.ContainsFunc(s.Gaps, func(g Gap) bool { return g.Text == text })
	if needed != nil && !isKnown {
		s.Gaps = append(s.Gaps, Gap{Text: text, Details: []string{needed.Problem()}, Next: capability.Remedy})
	}
}
