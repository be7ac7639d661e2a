package prepare

import (
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Runner runs a scenario once without faults. It changes no input and reports no finding. The result is nil if the
// scenario cannot run.
type Runner interface {
	// WriteInputs makes later runs use the current installation, CRDs and arguments of the subject.
	WriteInputs() error
	// Glance makes a short run. Inspect also records the call stack of each request.
	Glance(*workload.Scenario) (*sim.Result, error)
	Inspect(*workload.Scenario) (*sim.Result, error)
	// Trial makes a short run with inputs that may be invalid. It is silent, and returns nil unless there is a verdict.
	Trial(*workload.Scenario) *sim.Result
}

// A Prober makes a short run of a scenario, and repeats the run as long as the Repairer changes the inputs.
type Prober interface {
	// Probe returns the last run, or nil if the scenario cannot run.
	Probe(*workload.Scenario) (*sim.Result, error)
}
