package repeat

import (
	"context"
	"errors"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
)

// Record repeats a plain run until some of its failed tests have ended, and keeps all operations. With onlyNeighbours, it leaves
// out the specs of other files and the other top-level Go tests. It refuses a run that has started programs.
func Record(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, failures []suite.FailedTest, onlyNeighbours bool) (*suite.SuiteResult, error) {
	if r.StartedPrograms() {
		return nil, errors.New(r.WhyNotRepeated())
	}
	c = c.Repetition(r).AsControl(suite.TestsOf(failures))
	c.Plan.KeepsPassed = true
	c.Plan.KeepsPathRequests = true
	c.Plan.MaxOperations = suite.MaxRecordedSteps
	c.Plan.DropsBodies = true
	if onlyNeighbours {
		c.Plan.Tests = suite.NamesOf(r.Neighbours(c.Control))
	}
	return execute.Run(ctx, t, c)
}
