package recorder

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// repetitions follows a run with FaultPlan.Later. The nth start of a name belongs to the nth plan, as in package testbinary.
type repetitions struct {
	starts map[string]int
	// latest is the highest TestRun.Repetition so far.
	latest int
}

// beginRepetition sets the Repetition of a test that begins, and returns the plan with its faults. If the test begins a new
// repetition after a failure, the run ends, because the failure may have left something behind.
func (r *RunRecorder) beginRepetition(t *suite.TestRun) *suite.FaultPlan {
	if len(r.Later) == 0 || t.Kind == wire.SuiteNode {
		return r.FaultPlan
	}
	t.Repetition = min(r.starts[t.Name], len(r.Later))
	r.starts[t.Name]++
	if t.Repetition > r.latest {
		r.latest = t.Repetition
		r.isDone = slices.ContainsFunc(r.tests, hasFailed)
	}
	if t.Repetition == 0 {
		return r.FaultPlan
	}
	return r.Later[t.Repetition-1]
}

func hasFailed(t *suite.TestRun) bool { return t.Failure != nil || t.FailedAttempt != nil }
