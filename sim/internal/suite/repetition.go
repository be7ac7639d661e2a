package suite

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// Repetition returns an invocation with a FaultPlan that repeats a plain run without output. A process of ginkgo -p
// repeats its share of the specs by itself, because the ginkgo command would take its reports for the real ones.
func (c Invocation) Repetition(r *SuiteResult) Invocation {
	c.Stdout = io.Discard
	c.Stderr = io.Discard
	c.Plan = &FaultPlan{KeepsTrace: true}
	c.Plan.AsPlain = true
	if runnerOf(c.Args) != nil {
		c.Seed = c.processSeed()
		c.Args = c.Args.Without("ginkgo.parallel.process", "ginkgo.parallel.total", "ginkgo.parallel.host")
		c.Plan.Tests = namesOf(r.Begun)
	}
	return c
}

// Record repeats a plain run until some of its failed tests have ended, and keeps all operations. With onlyNeighbours, it leaves
// out the specs of other files and the other top-level Go tests.
func Record(ctx context.Context, t *testing.T, c Invocation, r *SuiteResult, failures []FailedTest, onlyNeighbours bool) (*SuiteResult, error) {
	c = c.Repetition(r)
	c.Control = awaitedTests(c.Args, failures)
	c.Plan.KeepsPassed = true
	c.Plan.MaxOperations = maxRecordedSteps
	c.Plan.dropsBodies = true
	if onlyNeighbours {
		c.Plan.Tests = namesOf(neighbours(r.Begun, c.Control))
	}
	return Run(ctx, t, c)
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

func namesOf(tests []wire.Test) (names []string) {
	for _, test := range tests {
		names = append(names, test.Name)
	}
	return names
}
