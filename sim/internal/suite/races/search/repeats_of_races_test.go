package search

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

func TestAFailureWithTheTriggerOfARaceNeedsNoAnalysis(t *testing.T) {
	m := newModel(t, modelSpec{"swallows", swallowingController})
	whole := m.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races", len(whole.Races), 1)
	first := m.search(Options{Budget: whole.Races[0].First})
	racestest.ExpectEqual(t, "the race fails again", whole.Races[0].Runs > first.Races[0].Runs, true)
	racestest.ExpectEqual(t, "runs of analyses", whole.Yields[races.OfAnalyses].Runs, first.Yields[races.OfAnalyses].Runs)
}
