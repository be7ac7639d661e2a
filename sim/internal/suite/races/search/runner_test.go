package search

import (
	"context"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestEveryRunAfterTheReferenceRunHasABound(t *testing.T) {
	m := mixedModel(t)
	var unbounded, runs int
	m.search(Options{Budget: ampleBudget, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		runs++
		if c.Plan.MaxWork == 0 {
			unbounded++
		}
		return m.run(ctx, c)
	}})
	racestest.ExpectEqual(t, "runs with only the bound of each test", unbounded, 1)
	racestest.ExpectEqual(t, "runs besides the rounds", runs > ampleBudget+1, true)
}

func TestAbandonedControlRunsAreCountedAndExplained(t *testing.T) {
	m := newModel(t, modelSpec{"swallows", swallowingController})
	abandoned := 0
	r := m.search(Options{Budget: 3, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if c.Plan.ResyncAt == 0 {
			return m.run(ctx, c)
		}
		abandoned++
		return &suite.SuiteResult{Ending: suite.Abandoned, Detail: "it loops", Unfinished: []wire.Test{{Name: "swallows"}}}, nil
	}})
	racestest.ExpectEqual(t, "abandoned runs", r.Abandoned, races.AbandonedRuns{Count: abandoned, First: `got stuck during "swallows": it loops`})
	racestest.ExpectEqual(t, "rounds that got stuck", r.Stuck, 0)
}
