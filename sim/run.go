package sim

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// A Simulator loads scenarios for a cluster that has the kinds, fakes and controllers of its packs.
// It is immutable, so concurrent runs may share it.
type Simulator = run.Simulator

// New returns a simulator for Kubernetes and the given packs. It fails if two packs define the same name,
// or if a pack is incomplete.
func New(packs ...Pack) (*Simulator, error) { return simulator.New(packs...) }

// A Pack is everything that one product adds to the simulation.
type Pack = simulator.Pack

// A Subject is one of the Controllers of a Pack. Type is its name in scenarios, Variants are its sets
// of patches, and Run runs one process of it.
type Subject = run.RunnableController

// A LoadedScenario is a compiled scenario, as Load returns it. It is immutable, so concurrent runs may share it.
type LoadedScenario = run.LoadedScenario

// Options configure a run. The zero value is valid. Seed determines all randomness.
type Options = simulator.Options

// A Result is the outcome of one run. Status says whether the run has a verdict, Checks holds the result of each check,
// and Trace records every step.
type Result = run.Result

// Run runs a scenario once with the given variant of its controllers. It uses t only to create the
// synctest bubble, and reports failures in the result.
func Run(t *testing.T, scenario *LoadedScenario, variant string, o Options) *Result {
	return simulator.Run(t, scenario, variant, o)
}

// Judge is like Run, but repeats a failing run. If the two runs differ, the result has no verdict.
func Judge(t *testing.T, scenario *LoadedScenario, variant string, o Options) *Result {
	return simulator.Judge(t, scenario, variant, o)
}
