package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// neighbour is a player that compares a failing run with the nearest one that passes: it has one
// fault less, and goes the same way for longest. What the other faults change, and the code copes
// with, is no difference then. If there is none that writes otherwise, the written order stays.
//
// It is what a finding is told by. Causes are told apart beside the written order: one race has many
// neighbours, and a baseline needs one name for it.
func (p *Player) neighbour(failing *sim.Result, schedule fault.Schedule) *Player {
	if len(schedule) < 2 {
		return p
	}
	nearest, longest := p, -1
	for i := range schedule {
		less := slices.Concat(schedule[:i], schedule[i+1:])
		r := p.run(less)
		if r.Status != sim.Judged || r.Red() {
			continue
		}
		other := *p
		other.compareWith(r, less)
		same := commonHead(failing.Trace.Steps, r.Trace.Steps)
		if _, _, ok := other.differs(failing); ok && same >= longest {
			nearest, longest = &other, same
		}
	}
	return nearest
}

// commonHead is how many steps at the start of two runs are the same.
func commonHead(a, b []engine.Step) int {
	n := 0
	for n < len(a) && n < len(b) && a[n].Point == b[n].Point && a[n].At == b[n].At && a[n].Outcome == b[n].Outcome {
		n++
	}
	return n
}
