package search

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

func TestASlowTestIsSetAsideAndATestThatNeedsItIsNotBroken(t *testing.T) {
	needsSlow := func(p *play) {
		if p.order(); p.earlier.Test("slow") == nil {
			p.fail("expectCalls")
		}
	}
	whole := newModel(t, modelSpec{"slow", soundSpec}, modelSpec{"hasty", hastySpec}, modelSpec{"later", needsSlow})
	rest := newModel(t, whole.specs[1:]...)
	r := rest.search(Options{Budget: 4, Deadline: time.Now().Add(time.Hour), Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if slices.Contains(c.Plan.Skipped, "slow") || c.Plan.Until != "" {
			return rest.run(ctx, c)
		}
		racestest.ExpectEqual(t, "the time of a test", c.Plan.MaxTestTime.Round(10*time.Minute), 30*time.Minute)
		r, err := whole.run(ctx, c)
		r.Ending, r.SlowTest, r.Detail = suite.Abandoned, "slow", "it computes"
		return r, err
	}})
	racestest.ExpectEqual(t, "slow tests", r.TooSlow, []races.SlowTest{{Name: "slow", Detail: "it computes"}})
	racestest.ExpectEqual(t, "searched tests", r.Searched, []string{"hasty"})
	racestest.ExpectEqual(t, "races", len(r.Races), 1)
	racestest.ExpectEqual(t, "the later test has no verdict", len(r.Broken) == 1 && r.Broken[0].FollowsLack, true)
	racestest.ExpectEqual(t, "abandoned runs", r.Abandoned.Count, 0)
}
