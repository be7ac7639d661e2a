package racegate

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
)

// run returns either a result or an error.
func (g *gate) run(ctx context.Context, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	return runWith(ctx, g.options.Runner, s, c)
}

func runWith(ctx context.Context, run suite.CaseRunner, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	r, err := analysis.RunOnce(ctx, s, run, c)
	if err == nil && r == nil {
		return nil, context.Canceled
	}
	return r, err
}
