package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// unevenModel has a costly spec with few trials, and after it a cheap one with many. The latter calls alone if it runs first.
func unevenModel(t *testing.T, alone func(*play)) *model {
	polls := func(p *play) {
		for range 1000 {
			_, p.End = p.request(wire.ActorTest, "get", "Secret", "expectSecret", p.End)
		}
	}
	return newModel(t, modelSpec{"polls", polls}, modelSpec{"creates", func(p *play) {
		if p.earlier.Test("polls") == nil {
			alone(p)
		} else {
			createsManyKinds(p)
		}
	}})
}

func createsManyKinds(p *play) { createsKinds(p, 6) }

func createsKinds(p *play, count int) {
	for i := range count {
		_, p.End = p.ensure(fmt.Sprint("Kind", i), p.End)
	}
}

func TestRoundsLeaveOutSpecsWithoutTrials(t *testing.T) {
	for name, c := range map[string]struct {
		alone     func(*play)
		leavesOut bool
	}{
		"independent specs":                   {createsManyKinds, true},
		"a spec that fails alone":             {func(p *play) { createsManyKinds(p); brokenSpec(p) }, false},
		"a spec that does less alone":         {func(p *play) { createsKinds(p, 5) }, true},
		"a spec that does other things alone": {soundSpec, false},
	} {
		m := unevenModel(t, c.alone)
		r := m.search(Options{Budget: 50})
		leavesOut := slices.ContainsFunc(m.rounds, func(r *suite.SuiteResult) bool { return len(r.Tests) == 1 })
		racestest.ExpectEqual(t, name+": a round leaves a spec out", leavesOut, c.leavesOut)
		isWasted := func(r *suite.SuiteResult) bool { return len(r.Tests) == 1 && len(r.Tests[0].Faults) == 0 }
		racestest.ExpectEqual(t, name+": a trial misses its place", slices.ContainsFunc(m.rounds, isWasted), false)
		racestest.ExpectEqual(t, name+": trials that have run", r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
		racestest.ExpectEqual(t, name+": specs in the last round", len(m.rounds[len(m.rounds)-1].Tests), 2)
	}
}

func TestJobsAndShardsLeaveOutTheSameSpecs(t *testing.T) {
	const budget, shards = 30, 3
	whole := unevenModel(t, createsManyKinds)
	whole.search(Options{Budget: budget})
	parts := unevenModel(t, createsManyKinds)
	for i := range shards {
		parts.search(Options{Budget: budget, Jobs: 4, Shard: i + 1, Shards: shards})
	}
	racestest.ExpectEqual(t, "rounds", parts.schedules(), whole.schedules())
}
