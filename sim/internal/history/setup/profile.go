package setup

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

// PackScenarios returns the scenarios of a pack from which a search starts, unless the user has chosen kinds.
func (s *OperatorUnderTest) PackScenarios() []operator.ProfileScenario {
	return slices.DeleteFunc(scenariosOfPack(s), func(sc operator.ProfileScenario) bool { return !s.Selected.Has(sc.Name) })
}

func scenariosOfPack(s *OperatorUnderTest) []operator.ProfileScenario {
	if len(s.Choice.Kinds) > 0 {
		return nil
	}
	return slices.DeleteFunc(s.Operator.ProfileScenarios(), func(sc operator.ProfileScenario) bool { return sc.Unsearched })
}

// announceProfile says what a pack supplies, because the repository does not state it.
func announceProfile(log *render.Log, p *operator.Profile) {
	if p != nil {
		log.Notifyf(render.Added, "from the pack for %s: fakes of %s, samples, and %d scenarios. --kind tests any other kind of the repository", p.Product, p.Fakes, len(p.Searched()))
	}
}
