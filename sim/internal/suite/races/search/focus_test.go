package search

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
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

// searchBriefly ends a search after a few runs, as a time limit would.
func searchBriefly(m *model, o Options) *races.SuiteReport {
	m.t.Helper()
	ctx, interrupt := context.WithCancel(m.t.Context())
	defer interrupt()
	run := o.Run
	left := 10
	o.Run = func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		left--
		if left == 0 {
			interrupt()
		}
		return run(ctx, c)
	}
	reports, err := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, o)
	if err != nil && !errors.Is(err, context.Canceled) {
		m.t.Fatal(err)
	}
	return reports[0]
}

func TestAFocusOnOneSpecLeavesOutTheGoTestsBesideIt(t *testing.T) {
	for _, c := range []struct {
		args     string
		budget   int
		isNeeded bool
		want     []string
	}{
		{"-ginkgo.focus=spec", 0, false, []string{"spec"}},
		{"-ginkgo.focus=spec", 0, true, []string{"spec", "TestUnit"}},
		{"-ginkgo.focus=spec -test.run=.", 0, false, []string{"spec", "TestUnit"}},
		{"-ginkgo.label-filter=quick", 0, false, []string{"spec", "TestUnit"}},
		{"-ginkgo.focus=spec", 2, false, []string{"spec", "TestUnit"}},
	} {
		m := newModel(t, modelSpec{"spec", soundSpec})
		m.Args = strings.Fields(c.args)
		r := searchBriefly(m, Options{Budget: c.budget, Jobs: 1, Run: withUnitTest(m, c.isNeeded)})
		racestest.ExpectEqual(t, "searched with "+c.args, r.Searched, c.want)
		racestest.ExpectEqual(t, "left out with "+c.args, r.Unfocused, 2-len(c.want))
	}
}
