package prepare

import (
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// MaxProbeSteps bounds each run of preparation.
const MaxProbeSteps = 5000

// A Runner runs a scenario once without faults. It changes no input and reports no finding. The result is nil if the
// scenario cannot run.
type Runner interface {
	// WriteInputs makes later runs use the current installation, CRDs and arguments of the subject.
	WriteInputs() error
	// Inspect makes a short run that records the call stack of each request.
	Inspect(*workload.Scenario) (*simrun.Result, error)
	// Trial makes a short run with inputs that may be invalid. It is silent, and returns nil unless there is a verdict.
	Trial(*workload.Scenario) *simrun.Result
}

// A Prober makes the short runs that compare guesses.
type Prober interface {
	// Plan loads a scenario with the current inputs of the subject, and returns the function that runs it. The
	// caller must call that function once. It may first change the subject's samples and stubs, and plan other probes.
	Plan(*workload.Scenario) (run func() Probe, _ error)
	// Grant reports the first permission that the run r of a scenario lacked. It grants the permission in all later
	// runs, and reports whether it did.
	Grant(sc *workload.Scenario, r *simrun.Result) (granted bool, _ error)
}

// A Probe is one short run without faults.
type Probe struct {
	// Result is nil if the scenario is invalid, or if the command is ending.
	Result *simrun.Result
	// Missing holds the CRDs that the run lacked.
	Missing *MissingCRDs
	// Invalid says why the scenario does not load, or is nil.
	Invalid error
}
