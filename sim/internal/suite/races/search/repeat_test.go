package search

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

// A repeatingModel is a model whose processes can repeat the specs.
type repeatingModel struct {
	*model
	// spoils makes a spec fail in some repetitions, as a leftover would.
	spoils    func(repetition int) bool
	processes atomic.Int64
}

func newRepeatingModel(t *testing.T, body func(*play)) *repeatingModel {
	return &repeatingModel{model: newModel(t, modelSpec{"spec", body}), spoils: func(int) bool { return false }}
}

func (m *repeatingModel) run(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
	m.processes.Add(1)
	whole := &suite.SuiteResult{}
	for n, plan := range append([]*suite.FaultPlan{c.Plan}, c.Plan.Later...) {
		c.Plan = plan
		r, err := m.model.run(ctx, c)
		if err != nil {
			return nil, err
		}
		test := r.Tests[0]
		test.Repetition = n
		if m.spoils(n) {
			(&play{model: m.model, TestRun: test}).fail("expectCalls")
		}
		whole.Order = r.Order
		whole.Tests = append(whole.Tests, test)
		if test.Failure != nil {
			whole.ExitCode = 1
			break
		}
	}
	return whole, nil
}

func (m *repeatingModel) searchWith(jobs int) *races.SuiteReport {
	return m.search(Options{Budget: ampleBudget, Run: m.run, Jobs: jobs})
}

func TestRoundsOfOneSpecShareProcesses(t *testing.T) {
	m := newRepeatingModel(t, soundSpec)
	r := m.searchWith(1)
	racestest.ExpectEqual(t, "rounds", r.Rounds, ampleBudget)
	racestest.ExpectEqual(t, "trials that have run", r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
	if processes := m.processes.Load(); processes > ampleBudget/4 {
		t.Errorf("want at most %d processes, got %d", ampleBudget/4, processes)
	}
	fresh := newModel(t, modelSpec{"spec", soundSpec})
	fresh.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "faults of the rounds", m.schedules(), fresh.schedules())
}

func TestASpecThatCannotBeRepeatedGetsFreshProcesses(t *testing.T) {
	m := newRepeatingModel(t, soundSpec)
	m.spoils = func(repetition int) bool { return repetition > 0 }
	r := m.searchWith(1)
	const referenceAndCheck = 2
	racestest.ExpectEqual(t, "processes", m.processes.Load(), ampleBudget+referenceAndCheck)
	racestest.ExpectEqual(t, "failures", len(r.Races)+len(r.Excused)+len(r.Unrepeatable)+len(r.Broken), 0)
}

func TestAFailureOfARepetitionAloneIsNotReported(t *testing.T) {
	m := newRepeatingModel(t, soundSpec)
	m.spoils = func(repetition int) bool { return repetition == minRepeats+1 }
	r := m.searchWith(1)
	racestest.ExpectEqual(t, "rounds", r.Rounds, ampleBudget)
	racestest.ExpectEqual(t, "trials that have run", r.Trials[races.OfRequests].Tried, r.Trials[races.OfRequests].Planned)
	racestest.ExpectEqual(t, "failures", len(r.Races)+len(r.Excused)+len(r.Unrepeatable)+len(r.Broken), 0)
}

func TestRepetitionsGiveTheSameFindingsWithAnyJobs(t *testing.T) {
	lateRace := func(p *play) { // its trial comes after the fresh rounds
		createsKinds(p, 2*freshRounds)
		p.expect(p.Operations[len(p.Operations)-1], 5*modelInterval)
		if o := p.Operations[freshRounds+2]; o.Fault.Delay > 0 && len(p.Faults) == 1 {
			p.fail("expectCalls")
		}
	}
	describe := func(r *races.SuiteReport) (ids []string) {
		for _, race := range r.Races {
			ids = append(ids, fmt.Sprint(race.ID, race.Schedule))
			racestest.ExpectEqual(t, "found in a batch", race.First > freshRounds, true)
		}
		return ids
	}
	fresh := describe(newModel(t, modelSpec{"spec", lateRace}).search(Options{Budget: ampleBudget}))
	racestest.ExpectEqual(t, "races with fresh processes", len(fresh), 1)
	for _, jobs := range []int{1, 4} {
		racestest.ExpectEqual(t, "races", describe(newRepeatingModel(t, lateRace).searchWith(jobs)), fresh)
	}
}

func TestABatchDoesNotWaitForEver(t *testing.T) {
	collector := batcher{size: maxRepeated}
	collector.add(planning.SearchRound{Number: 1, Plan: &suite.FaultPlan{}})
	for number := 2; number <= 1+maxBatchWait; number++ {
		due := collector.add(planning.SearchRound{Number: number, Plan: &suite.FaultPlan{}, NeedsOwnProcess: true})
		hasFirst := slices.ContainsFunc(due, func(b batch) bool { return b[0].Number == 1 })
		racestest.ExpectEqual(t, "the first round is due", hasFirst, number == 1+maxBatchWait)
	}
}
