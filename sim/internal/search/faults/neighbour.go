package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// neighbour returns a Player that compares runs with the passing run most similar to a failing one:
// that run has one fault fewer, and shares the longest prefix of steps. The harmless effects of the
// other faults then do not show up as differences. If no such run differs in a write, the Player
// still compares with the run without faults.
//
// Only the explanation of a finding uses this similar run. Causes are always identified against the
// run without faults, because one race has many similar passing runs and needs a single ID.
func (p *Player) neighbour(failing *run.Result, schedule fault.Schedule) *Player {
	if len(schedule) < 2 {
		return p
	}
	nearest, longest := p, -1
	for i := range schedule {
		less := slices.Concat(schedule[:i], schedule[i+1:])
		r := p.run(less)
		if r.Status != run.Judged || r.Red() {
			continue
		}
		other := *p
		other.setReference(r, less)
		same := commonHead(failing.Trace.Steps, r.Trace.Steps)
		if cause.DiffersInWrites(other.analyzer, failing) && same >= longest {
			nearest, longest = &other, same
		}
	}
	return nearest
}

// commonHead returns how many steps at the start of two runs are equal.
func commonHead(a, b []engine.Step) int {
	n := 0
	for n < len(a) && n < len(b) && a[n].Point == b[n].Point && a[n].At == b[n].At && a[n].Outcome == b[n].Outcome {
		n++
	}
	return n
}
