package faults

import (
	"iter"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A generator derives the faults and schedules that are worth trying from the reference run of a Player.
type generator struct {
	scenario  *run.LoadedScenario
	checks    func() iter.Seq[*check.Check]
	reference *referenceRun
	// inChild reports that the controllers run in a child process.
	inChild bool
	// underTest holds the processes under test, and elects those that use leader election.
	underTest, elects map[string]bool
	// cachedKinds is Player.cachedKinds. Its first call may make a run.
	cachedKinds func() map[string]bool
}

func (p *Player) generator() generator {
	return generator{
		scenario: p.Scenario, checks: p.checks, reference: &p.reference, inChild: p.runner != nil,
		underTest: p.underTest, elects: p.elects, cachedKinds: p.cachedKinds,
	}
}
