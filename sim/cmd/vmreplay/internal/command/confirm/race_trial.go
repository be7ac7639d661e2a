package confirm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A trial makes and judges the real runs for the finding of a suite.
type trial struct {
	*Options
	run    func([]wire.Fault) (*realrun.RealResult, error)
	faults []wire.Fault
	waits  wire.Waits
	// expected is the failure of the simulated run, or else the saved one. crashes reports that it ends the binary.
	expected                   wire.FailedAssertion
	failsInSimulation, crashes bool
	// lacks is the result of lacksOf.
	lacks []string
}

// controlRuns is how many chances a flaky test gets to pass without faults.
const controlRuns = 3

// decide fills in an outcome. After an error, that has the evidence so far.
func (t *trial) decide(o *Confirmation) error {
	defer func() { o.Evidence = append(o.Evidence, t.lacks...) }()
	if err := t.control(o); err != nil {
		return err
	}
	isComplete := false // some run has had all faults
	for i, faults := range attemptsOf(t.faults, t.waits) {
		r, err := t.try(o, fmt.Sprintf("run %d, %s", i+1, describeAttempt(faults, t.faults)), faults)
		if err != nil {
			return err
		}
		if t.isExpected(r) {
			o.Verdict = Confirmed
			return nil
		}
		isComplete = isComplete || !slices.ContainsFunc(faults, func(f wire.Fault) bool { return !r.Applied(f) })
	}
	switch o.Verdict = NotConfirmed; {
	case !t.failsInSimulation:
		o.Evidence = append(o.Evidence, "the simulated run passes, as it does after a fix")
	case !isComplete:
		return untriableError{errors.New("no real run came to all faults of the finding")}
	case len(t.lacks) > 0:
		return untriableError{errors.New("the failure did not show, but the real runs lack a part of the finding")}
	}
	return nil
}

// control returns nil if the test can pass without faults.
func (t *trial) control(o *Confirmation) error {
	if len(t.faults) == 0 {
		o.Evidence = append(o.Evidence, "the finding has no delays or errors, so there is no control run")
		return nil
	}
	for range controlRuns {
		if r, err := t.try(o, "control run, without faults", nil); err != nil || r.Failure == nil {
			return err
		}
	}
	return untriableError{errors.New("the test fails on real envtest even without faults, so they can show nothing")}
}

// try makes one run, in which the test passes or fails, and adds it to the evidence.
func (t *trial) try(o *Confirmation, name string, faults []wire.Fault) (*realrun.RealResult, error) {
	t.notifyf(topicReal, "%s", name)
	r, err := t.run(faults)
	if err != nil {
		return nil, err
	}
	o.Steps = stepsOf(r)
	if r.State != wire.Passed && r.State != wire.Failed {
		return nil, untriableError{errors.New(describeAbsence(r))}
	}
	o.Evidence = append(o.Evidence, name+": "+describeRun(r, faults, t.isExpected(r)))
	return r, nil
}

// isExpected reports whether a run fails at the finding's line. That line may call a helper with several assertions, so
// the innermost line must be the same too.
func (t *trial) isExpected(r *realrun.RealResult) bool {
	if t.expected.IsCrash { // a real run reports no place for it
		return r.Crashed
	}
	if r.Failure == nil || r.Failure.Place.String() != t.expected.Place.String() || t.failsInSimulation && r.Crashed != t.crashes {
		return false
	}
	found, expected := r.Failure.Stack, t.expected.Stack
	return len(found) == 0 || len(expected) == 0 || found[0].String() == expected[0].String()
}
