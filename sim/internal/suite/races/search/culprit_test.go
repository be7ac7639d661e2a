package search

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// slotOf returns where the map loop in a function starts, if chance has drawn some slot.
func (p *play) slotOf(function string, drawn uint64) uint64 {
	loop := wire.MapLoop{Line: p.stack(wire.ActorController, function)[0]}
	order := p.plan.MapOrder
	if order == nil || !order.All && !slices.Contains(order.Loops, loop) {
		return drawn
	}
	p.earlier.MapLoops = append(p.earlier.MapLoops, loop)
	return order.Slot
}

func TestAMapLoopIsTheCauseOnlyIfItsOrderSuffices(t *testing.T) {
	search := func(needsGoroutines bool) *races.Race {
		return newModel(t, modelSpec{"renders", func(p *play) {
			p.order()
			drawn := min(p.plan.Goroutines, 1)
			p.slotOf("createSecret", drawn)
			slot := p.slotOf("createService", drawn)
			p.slotOf("tryService", drawn)
			if slot == 1 && (!needsGoroutines || p.plan.Goroutines != 0) {
				p.fail("expectCalls")
			}
		}}).onlyRace()
	}
	byOrder := search(false)
	racestest.ExpectEqual(t, "cause", byOrder.Cause.Function, "createService")
	racestest.ExpectEqual(t, "class", byOrder.ClassText(), "bug of the code")
	racestest.ExpectEqual(t, "culprits", byOrder.Culprits, []string{"map loop at model.go:3"})
	byGoroutines := search(true)
	racestest.ExpectEqual(t, "culprits of a race of goroutines", byGoroutines.Culprits, nil)
	racestest.ExpectEqual(t, "ID, whatever the cause", byOrder.ID, byGoroutines.ID)
}

// conflict makes the test fail at its last write.
func (p *play) conflict() {
	write := runquery.Last(p.Operations, runquery.IsTestWrite)
	write.Status = http.StatusConflict
	write.Changes = nil
	p.fail("createOrder")
}

func TestAnInterruptLeavesAMapLoopUnfinished(t *testing.T) {
	m := newModel(t, modelSpec{"renders", func(p *play) {
		p.order()
		if p.slotOf("createService", min(p.plan.Goroutines, 1)) == 1 {
			p.fail("expectCalls")
		}
	}})
	ctx, interrupt := m.interrupted(0)
	untilMapOrder := func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if c.Plan.MapOrder != nil {
			return interrupt(ctx, c)
		}
		return m.run(ctx, c)
	}
	reports, _ := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Budget: ampleBudget, Run: untilMapOrder})
	found := reports[0].Races
	if len(found) != 1 || !found[0].IsUnfinished {
		t.Fatalf("want one unfinished race, got %+v", reports[0])
	}
	racestest.ExpectEqual(t, "class", m.finished(found[0]).Class, races.ControllerBug)
}

func TestALeftoverIsTheCauseOnlyIfTheTestMeetsIt(t *testing.T) {
	untidy := modelSpec{"untidy", func(p *play) { p.order() }}
	m := newModel(t, modelSpec{"victim", func(p *play) {
		p.order()
		if p.earlier.Test("untidy") != nil {
			p.conflict()
		}
	}}, untidy)
	race := m.onlyRace()
	racestest.ExpectEqual(t, "line of the cause", m.source[race.Cause.Line-1], "untidy")
	racestest.ExpectEqual(t, "test of the first side", race.Sides[0].Test, "untidy")
	racestest.ExpectEqual(t, "number of culprits", len(race.Culprits), 2)
	other := newModel(t, modelSpec{"victim", failsAfter("untidy")}, untidy).onlyRace()
	racestest.ExpectEqual(t, "culprits of other shared state", other.Culprits, nil)
}

func TestAConflictNeedsNoControlRun(t *testing.T) {
	m := newModel(t, modelSpec{"updates", func(p *play) {
		p.order()
		if len(p.Faults) > 0 {
			p.conflict()
		}
	}})
	finished := m.onlyRace()
	err := (&loop.Loop{Jobs: 1}).Do(t.Context(), func(task *loop.T) {
		_, interrupted := m.interrupted(1)
		runner := analysis.NewRunner(m.BuiltSuite, interrupted)
		a := analysis.OfSchedule(task, runner, finished.Schedule, runner.One(task, m.Case(finished.Schedule.Seed, finished.Schedule.Plan())))
		race := cause.RaceOf(a, classify.VerdictSoFar(a))
		racestest.ExpectEqual(t, "unfinished", race.IsUnfinished, true)
		racestest.ExpectEqual(t, "class", race.Class, races.TestRace)
		racestest.ExpectEqual(t, "cause", race.Cause.Function, "createOrder")
		racestest.ExpectEqual(t, "ID", race.ID, finished.ID)
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestAStaleCacheIsNoLeftover(t *testing.T) {
	creates := modelSpec{"creates", func(p *play) {
		p.request(wire.ActorController, engine.VerbDeliver, "Order", "createOrder", p.order())
		p.End += time.Millisecond
	}}
	ensures := modelSpec{"ensures", func(p *play) {
		origin := &wire.Origin{Actor: wire.ActorTest, Stack: p.stack(wire.ActorTest, "tryService")}
		read := &suite.Operation{Point: engine.Point{Verb: suite.VerbRead}, Object: engine.Ref{Kind: "Order"}, Origin: origin, Raised: p.End, At: p.End}
		p.Operations = append(p.Operations, read)
		if earlier := p.earlier.Test("creates"); earlier != nil && runquery.First(earlier.Operations, runquery.IsEvent).At == 0 {
			p.order()
			p.conflict()
		}
	}}
	m := newModel(t, creates, ensures)
	race := m.onlyRace()
	racestest.ExpectEqual(t, "class", race.Class, races.TestRace)
	racestest.ExpectEqual(t, "culprits", race.Culprits, []string{"cached read of Order at model.go:4"})

	// A fix that does not work changes the blamed line and the order of the events.
	race.ID = "00000000"
	race.Schedule.Entries[0].Faults[0].Point += "0"
	racestest.ExpectEqual(t, "replay", m.replay(race, m.run).Outcome, similar.FailsNearby)
}

func TestDelaysThatOnlyDrawAMapOrderLeaveTheTrigger(t *testing.T) {
	const unluckySeed = 20
	var seed uint64
	m := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"renders", func(p *play) {
		p.order()
		var drawn uint64
		if before := p.earlier.Test("before"); seed == unluckySeed || before != nil && len(before.Faults) > 0 {
			drawn = 1
		}
		if p.slotOf("createService", drawn) == 1 {
			p.fail("expectCalls")
		}
	}})
	r := m.search(Options{Budget: 1, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		seed = c.Seed
		return m.run(ctx, c)
	}})
	if len(r.Races) != 1 {
		t.Fatalf("want one race, got %+v", r)
	}
	racestest.ExpectEqual(t, "schedule", r.Races[0].Schedule, races.Schedule{Seed: unluckySeed, Entries: []races.FaultedTest{{Name: "renders"}}})
	racestest.ExpectEqual(t, "cause", r.Races[0].Cause.Function, "createService")
}
