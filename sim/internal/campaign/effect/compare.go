package effect

import (
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
)

// A comparer is the state that Compare keeps between cases.
type comparer struct {
	// Waivers are the fields that the project ignores.
	Waivers []oracle.Waiver
}

// Compare compares the first attempt of a case on both revisions, and adds an example if other seeds confirm a new difference.
// It makes the runs for which the caller passes nil, and returns both. It reports nothing if either revision has no run.
func (s *Sheet) Compare(t *loop.T, c Case, base, head *behaviour.Run) (_, _ *behaviour.Run) {
	runs := [2]*behaviour.Run{base, head}
	for _, side := range changed.Sides {
		if runs[side] == nil {
			runs[side] = c.Run(t, side, 0)
		}
	}
	if base, head = runs[changed.Base], runs[changed.Head]; base != nil && head != nil {
		delta := behaviour.Delta{Objects: behaviour.Differences(base.End(), head.End(), s.Waivers)}
		if s.addPair(base, head, len(delta.Objects) == 0); len(delta.Objects) > 0 {
			s.addExample(c, delta, base, head)
		}
	}
	return base, head
}
