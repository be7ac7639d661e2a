// Package simulate runs the cases of the loop in the simulated cluster. It is apart from package loop, so that tasks and
// their tests do not link Kubernetes.
package simulate

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Case runs a case on a scenario. o holds what the case does not say, such as the programs. t is needed only to create
// synctest bubbles.
func Case(t *testing.T, scenario *run.LoadedScenario, variant string, o simulator.Options, c loop.Case) *run.Result {
	if c.Confirm {
		return simulator.Judge(t, scenario, variant, Options(o, c))
	}
	return simulator.Run(t, scenario, variant, Options(o, c))
}

// Options returns o with the settings of a case.
func Options(o simulator.Options, c loop.Case) simulator.Options {
	o.Seed, o.Schedule, o.Latency, o.Limits = c.Seed, c.Schedule, c.Latency, c.Limits
	o.Bound, o.Aftermath, o.Exchanges = c.Extra, c.Aftermath, o.Exchanges || c.Stacks
	return o
}

// Programs returns Case in the form that package faults needs.
func Programs(t *testing.T) func(*run.LoadedScenario, string, []run.RunnableController, run.Runner, loop.Case) *run.Result {
	return func(scenario *run.LoadedScenario, variant string, builtIn []run.RunnableController, programs run.Runner, c loop.Case) *run.Result {
		return Case(t, scenario, variant, simulator.Options{Subjects: builtIn, Runner: programs}, c)
	}
}
