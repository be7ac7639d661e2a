package repeat

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// recordingLimit is the real time that the recorded repetition may take. A suite that has taken longer than longSuite
	// might not reach its failures in that time, and repeats only their neighbours.
	recordingLimit = time.Minute
	longSuite      = 30 * time.Second
)

// An ExplainedFailure is what the recorded repetition of a run shows about a failed test.
type ExplainedFailure struct {
	Test wire.Test
	// State is that of the test in the repetition. It is empty if the test has not begun.
	State wire.TestState
	// OnlyNeighbours reports that the repetition has left out the specs of other files and the other top-level Go tests.
	OnlyNeighbours bool
	// Report is nil unless the test has failed again, and has used a cluster.
	Report *explain.FailureReport
	// Cause is set if the test has failed again.
	Cause explain.FailureCause
}

// Failures makes the control runs and the recorded repetition at the same time, so that the user waits only for the
// slowest. It adds the verdicts of the control runs to r. took is the real time of the first run. It repeats nothing
// if the suite has started programs.
func Failures(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, took time.Duration) []ExplainedFailure {
	if r.StartedPrograms() {
		return nil
	}
	first := *r
	first.Failures = slices.Clone(r.Failures) // CheckTiming writes to those of r
	var controls sync.WaitGroup
	controls.Go(func() { CheckTiming(ctx, t, c, r) })
	all := explainFailures(ctx, t, c, &first, took)
	controls.Wait()
	ConfirmTiming(ctx, t, c, r, failedAgain(all))
	return all
}

// failedAgain returns the tests that have failed in a repetition of the whole run. In a part of the suite, a test may fail
// for lack of an earlier one.
func failedAgain(all []ExplainedFailure) (tests []wire.Test) {
	for _, e := range all {
		if e.State == wire.Failed && !e.OnlyNeighbours {
			tests = append(tests, e.Test)
		}
	}
	return tests
}

// explainFailures repeats a run with recording, which would slow a passing run down.
func explainFailures(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, took time.Duration) (all []ExplainedFailure) {
	var failures []suite.FailedTest
	for _, f := range r.Failures {
		isListed := slices.ContainsFunc(failures, func(other suite.FailedTest) bool { return other.Test == f.Test })
		if !isListed && !f.HasDataRace() {
			failures = append(failures, f)
		}
	}
	if len(failures) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordingLimit)
	defer cancel()
	isLong := took > longSuite
	recorded, err := Record(ctx, t, c, r, failures, isLong)
	if err != nil { // the verdict stands, and the summary says that the tests were not reached
		recorded = &suite.SuiteResult{}
	}
	recording := explain.NewRecording(recorded)
	for _, f := range failures {
		e := ExplainedFailure{Test: f.Test, OnlyNeighbours: isLong}
		for _, test := range recorded.Tests {
			if test.Test != f.Test {
				continue
			}
			e.State = test.State
			if test.Failure != nil {
				e.State = wire.Failed
				e.Report = recording.Failure(test)
				e.Cause = explain.CauseOf(test.Failure, e.Report)
				break
			}
		}
		all = append(all, e)
	}
	return all
}
