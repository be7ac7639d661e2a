package campaign

import (
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// LoadedOf returns a scenario that an explore.Session has loaded, in the form that a Case needs. programs is nil for
// built-in controllers. The session owns the programs, so the result needs no closing.
func LoadedOf(start *explore.Start, programs simrun.Runner) *Loaded {
	c := plan.Case{Scenario: start.Scenario, Variant: start.Variant, Runner: programs}
	return &Loaded{Story: start.Scenario, plan: &plan.Plan{Cases: []plan.Case{c}}}
}
