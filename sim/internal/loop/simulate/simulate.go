// Package simulate runs the cases of the loop in the simulated cluster. It is apart from package loop, so that tasks and
// their tests do not link Kubernetes.
package simulate

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/world"
)

// Case runs a case on a scenario. o holds what the case does not say, such as the programs. t is needed only to create
// synctest bubbles.
func Case(t *testing.T, scenario *simrun.Story, variant string, o world.Options, c loop.Case) *simrun.Result {
	if c.Confirm {
		return world.Judge(t, scenario, variant, Options(o, c))
	}
	return world.Run(t, scenario, variant, Options(o, c))
}

// Options returns o with the settings of a case.
func Options(o world.Options, c loop.Case) world.Options {
	o.Seed, o.Schedule, o.Latency, o.Limits = c.Seed, c.Schedule, c.Latency, c.Limits
	o.Bound, o.Aftermath, o.Exchanges = c.Extra, c.Aftermath, o.Exchanges || c.Stacks
	return o
}

// Programs returns Case in the form that package faults needs.
func Programs(t *testing.T) func(*simrun.Story, string, []simrun.RunnableController, simrun.Runner, loop.Case) *simrun.Result {
	return func(scenario *simrun.Story, variant string, builtIn []simrun.RunnableController, programs simrun.Runner, c loop.Case) *simrun.Result {
		return Case(t, scenario, variant, world.Options{Subjects: builtIn, Runner: programs}, c)
	}
}
