package wire

import "time"

const (
	// EnvReal holds the path of a file with a Real, as JSON. The test binary then runs on real envtest, in real time.
	EnvReal = "VMREPLAY_TEST_REAL"
	// ReportFD is the file descriptor to which such a binary writes each RealEvent, as JSON.
	ReportFD = 3
)

// Real holds the settings of a run on real envtest.
type Real struct {
	// Tests names the only tests that run, unless it is nil. Defaults are values for flags that the arguments may override.
	Tests    []string
	Defaults map[string]string
	Faults   []Fault
	// Parallel is the value of -test.parallel, or 0 for the default.
	Parallel int
	// Kinds maps resources such as "deployments.apps" to their kinds in points. Requests for other resources get no fault.
	Kinds map[string]string
	// Probe is nil unless the run is for the finding of a probe.
	Probe *PlannedProbe `json:",omitempty"`
}

// A Fault is what happens to the operation at a point of a test. The fields are named after those of a schedule.
type Fault struct {
	Test, Point           string
	Delay, LateReply      time.Duration
	Status                int
	Lost, ConcurrentWrite bool
}

// IsError reports whether the fault can fail a request, as opposed to making something late.
func (f Fault) IsError() bool { return f.Status != 0 || f.Lost || f.ConcurrentWrite }

// A RealEvent is something that has happened in a test on real envtest. Exactly one of the fields after At is set.
type RealEvent struct {
	Test string
	// At is the time since the test has begun.
	At    time.Duration
	State TestState `json:",omitempty"`
	// Failure is the first of the test.
	Failure *FailedAssertion `json:",omitempty"`
	Step    *RealStep        `json:",omitempty"`
	// Applied is the point of a fault that has taken effect.
	Applied string `json:",omitempty"`
	// Obstacle says why a fault could not take effect at its point, or why a probe cannot go on.
	Obstacle string          `json:",omitempty"`
	Probe    *RealProbeEvent `json:",omitempty"`
	// Panic is the place of a panic that a library has recovered during a probe. It has no message.
	Panic *FailedAssertion `json:",omitempty"`
}

// A RealStep is a request that has returned to its sender, or a watch event that has been delivered.
type RealStep struct{ Point, Object, Outcome string }
