package search

import (
	"context"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

// withUnitTest returns a runner whose binary also has the Go test TestUnit. The specs fail without that test if they need it.
func withUnitTest(m *model, isNeeded bool) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := m.run(ctx, c)
		for _, spec := range r.Tests {
			spec.Parents = []string{"TestSpecs"}
		}
		switch runsUnit := c.Args.Value("test.run") != "^TestSpecs$"; {
		case runsUnit && c.Plan.Tests == nil:
			r.Tests = append(r.Tests, &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: "TestUnit"}, State: wire.Passed})
		case !runsUnit && isNeeded:
			r.ExitCode = 1
		}
		return r, err
	}
}

func TestAFocusOnOneSpecLeavesOutTheGoTestsBesideIt(t *testing.T) {
	for _, c := range []struct {
		args     string
		isNeeded bool
		want     []string
	}{
		{"-ginkgo.focus=spec", false, []string{"spec"}},
		{"-ginkgo.focus=spec", true, []string{"spec", "TestUnit"}},
		{"-ginkgo.focus=spec -test.run=.", false, []string{"spec", "TestUnit"}},
		{"-ginkgo.label-filter=quick", false, []string{"spec", "TestUnit"}},
	} {
		m := newModel(t, modelSpec{"spec", soundSpec})
		m.Args = strings.Fields(c.args)
		r := m.search(Options{Budget: 2, Run: withUnitTest(m, c.isNeeded)})
		racestest.ExpectEqual(t, "searched with "+c.args, r.Searched, c.want)
		racestest.ExpectEqual(t, "left out with "+c.args, r.Unfocused, 2-len(c.want))
	}
}
