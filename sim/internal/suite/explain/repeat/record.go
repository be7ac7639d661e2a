package repeat

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Record repeats a plain run until some of its failed tests have ended, and keeps all operations. With onlyNeighbours, it leaves
// out the specs of other files and the other top-level Go tests. It refuses a run that has started programs.
func Record(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, failures []suite.FailedTest, onlyNeighbours bool) (*suite.SuiteResult, error) {
	if r.StartedPrograms() {
		return nil, errors.New(r.WhyNotRepeated())
	}
	c = c.Repetition(r)
	c.Control = awaitedTests(c.Args, failures)
	c.Plan.KeepsPassed = true
	c.Plan.KeepsPathRequests = true
	c.Plan.MaxOperations = suite.MaxRecordedSteps
	c.Plan.DropsBodies = true
	if onlyNeighbours {
		c.Plan.Tests = suite.NamesOf(neighbours(r.Begun, c.Control))
	}
	return execute.Run(ctx, t, c)
}

// neighbours returns the tests that share a file of specs or a top-level Go test with the wanted ones, and the Go tests that
// run those specs. A spec of an Ordered container needs those before it.
func neighbours(begun, wanted []wire.Test) []wire.Test {
	groups := map[string]bool{}
	var lastGoTest wire.Test
	for _, test := range begun {
		if test.Kind == wire.GoTest {
			lastGoTest = test
		}
		if slices.Contains(wanted, test) {
			groups[groupOf(test)] = true
			groups[groupOf(lastGoTest)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(begun), func(test wire.Test) bool { return !groups[groupOf(test)] })
}

func groupOf(test wire.Test) string {
	if test.Kind == wire.GoTest {
		top, _, _ := strings.Cut(test.Name, "/")
		return top
	}
	return strings.TrimRight(test.Place, "0123456789")
}
