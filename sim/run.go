package sim

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Options configure a run. The zero value is valid.
//
//   - Seed determines all randomness, and Schedule adds faults to those of the scenario.
//   - Bound evaluates the run as part of a search. Latency, Limits and Stuck override defaults.
//   - Exchanges and Value record more in the result, and Definition locates missing CRDs for its messages.
//   - Subjects, Runner, Second and Server replace the controllers, the way they run, and the API server.
//   - References shares the reference runs of oracles between scenarios, and Aftermath continues the run.
type Options = simulator.Options

// An Aftermath continues a run for the time Wait, after a Restart of the controllers if that is set, to
// learn whether a failure heals.
type Aftermath = run.Aftermath

// A Runner executes one run in virtual time (a testing/synctest bubble), in this process or in
// another. The default is lockstep.Run.
type Runner = run.Runner

// Run runs a scenario once with the given variant of its controllers. It uses t only to create the
// synctest bubble, and reports failures in the result.
func Run(t *testing.T, story *Story, variant string, o Options) *Result {
	return simulator.Run(t, story, variant, o)
}

// Judge is like Run, but repeats a failing run. If the two runs differ, the result's status is
// Nondeterministic.
func Judge(t *testing.T, story *Story, variant string, o Options) *Result {
	return simulator.Judge(t, story, variant, o)
}

// Programs returns the program of each process of a scenario, by process name.
func Programs(story *Story, variant string) map[string]lockstep.Program {
	return simulator.Programs(story, variant)
}

// A World is the simulated cluster of one run: its Story, Variant, API and Engine. Run creates and drives
// one. Code that drives a World itself calls Quiesced until the run is done, and then Conclude.
type World = simulator.SimulatedCluster

// NewWorld builds the initial state of a scenario, with the processes' clocks at start. It fails if the
// API server rejects one of the scenario's objects, or if a fake cannot be built.
func NewWorld(story *Story, variant string, start time.Time, o Options) (*World, error) {
	return simulator.NewWorld(story, variant, start, o)
}

// API is the interface through which a World uses its API server. *apiserver.Server implements it, and
// Options.Server can supply a client of a real server instead.
type API = simulator.API

// State is the read-only view of the cluster, with Get and List, that a scenario's expressions evaluate.
type State = simulator.State

// A Live is a simulated cluster that serves external clients as an http.Handler. Its clock follows real
// time while its Run method runs, and is stopped otherwise.
type Live = simulator.Live

// NewLive builds the cluster of a scenario as it is at the given time, without the scenario's controllers.
func NewLive(story *Story, at time.Duration, o Options) (*Live, error) {
	return simulator.NewLive(story, at, o)
}
