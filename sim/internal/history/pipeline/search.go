package pipeline

import (
	"errors"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A search is the state that the tasks of Search share.
type search struct {
	*Pipeline
	// created reports that the oracles have judged the creations. That may show that an end state must not be expected.
	created bool
	// unrun counts the named scenarios that wait for their first run, and unsearched those that wait for their quick round.
	unrun, unsearched int
	// passing are the scenarios that pass without faults, and have had their quick round.
	passing []*history.Scenario
}

// Search returns the task of try and init, whose samples have been created. It spawns one task for the faults of
// each scenario, and those for the histories. The loop gives both their shares, so neither waits for the other.
func Search(p *Pipeline, created campaign.Created) loop.Task {
	return func(t *loop.T) {
		s := &search{Pipeline: p}
		s.searchPack(t)
		p.Histories.Add(created, p.Searcher.Budget)
		for i, sc := range slices.Concat(created.Passing, created.Others) {
			s.spawnScenario(t, sc, i, i < len(created.Passing))
		}

		p.Histories.Campaign.Create(t, p.Histories.Limit())
		s.created = true
		// The named scenarios run before the histories, so that a failure which both show keeps the ID that baselines know.
		haveRun := func() bool { return s.unrun == 0 }
		p.Histories.Campaign.StartAfter(haveRun)
		t.Await(haveRun)
		for _, k := range p.Histories.Samples {
			t.Spawn(loop.Order{}, func(t *loop.T) { s.searchNovel(t, k) })
			t.Spawn(loop.Order{}, func(t *loop.T) { s.searchWorlds(t, k) })
		}

		t.Await(func() bool { return s.unsearched == 0 })
		t.Reorder(loop.DerivedQuick)
		if t.Check(s.searchReplicas(t)) && !t.Stopped() {
			t.Check(s.endQuickRounds())
		}
	}
}

// CreateAndSearch creates the samples, and executes Search until the clock shows end.
func CreateAndSearch(p *Pipeline, end time.Duration) error {
	created, err := p.CreateSamples(end)
	if err == nil {
		_, err = p.Do(end, Search(p, created))
	}
	return err
}

// searchPack gives a pack's scenarios their quick round before all other work, because they are known to matter, and
// spawns their later rounds.
func (s *search) searchPack(t *loop.T) {
	for _, sc := range s.Subject.PackScenarios() {
		s.deal(sc.Name)
	}
	s.Pack.Run(t)
	for i, sc := range s.Pack.Passing {
		t.Spawn(loop.PackQuick.InTurn(i), func(t *loop.T) {
			round := 0
			for budget := range campaign.Budgets(s.Searcher.Budget) {
				if s.Pack.Search(t, sc, budget); t.Stopped() {
					return
				}
				t.Reorder(loop.LaterRound(round).InTurn(i - len(s.Pack.Passing))) // before the named scenarios
				round++
			}
		})
	}
}

func (s *search) deal(scenario string) {
	if d := s.Searcher.Division; d != nil {
		d.Deal(scenario)
	}
}

// spawnScenario spawns the task of a named scenario. isCreation reports that preparation has learned its checks.
func (s *search) spawnScenario(t *loop.T, sc *history.Scenario, turn int, isCreation bool) {
	if !s.Subject.Selected.Has(sc.Name) || s.Subject.Skipped[sc.Sample] || !isCreation && s.FaultFree.IsStalled(sc) {
		return
	}
	// A slow scenario, and one whose sample is derived from another sample, would only repeat the schedules of other scenarios.
	getsFaults := !sc.Slow && sc.Sample.Base == nil
	// LeftOut may still change: the run of another scenario can show which object this one's sample refers to, and this
	// scenario is then worth running. So a scenario that is left out gets a task, but no turn among the shards.
	if getsFaults && !s.Subject.LeftOut(sc) {
		s.deal(sc.Name)
	}
	s.unrun, s.unsearched = s.unrun+1, s.unsearched+1
	t.Spawn(loop.NamedRun.InTurn(turn), func(t *loop.T) {
		if !isCreation {
			s.runOnce(t, sc)
		}
		s.unrun--
		t.Await(func() bool { return s.created })
		passes := false
		if getsFaults {
			passes = s.quickRounds(t, sc, turn, isCreation)
		} else {
			t.Reorder(loop.OtherQuick.InTurn(turn))
			_, err := s.Learner.Ensure(t, sc)
			t.Check(err)
		}
		s.unsearched--
		if passes {
			s.passing = append(s.passing, sc)
			s.laterRounds(t, sc, turn)
		}
	})
}

// runOnce runs a named scenario without faults, and tells the histories which code the scenario covers.
func (s *search) runOnce(t *loop.T, sc *history.Scenario) {
	k := s.Histories.Of(sc)
	if k == nil || sc.Like != nil || sc.Slow || s.Subject.LeftOut(sc) {
		return
	}
	series, err := s.FaultFree.Run(t, sc, campaign.Once)
	if t.Check(err) && series.Traces != nil && sc.Previous == nil {
		k.Subject.Novel.Searched(sc.History, series.Last)
	}
}

// quickRounds gives a scenario its rounds up to the quick one, and reports whether the scenario passes without faults.
func (s *search) quickRounds(t *loop.T, sc *history.Scenario, turn int, isCreation bool) (passes bool) {
	round := func(place loop.Order, round campaign.Round) bool {
		t.Reorder(place.InTurn(turn))
		round.Budget = s.Searcher.Quick()
		return s.Searcher.Search(t, sc, round)
	}
	isShort := s.Searcher.Budget < campaign.QuickBudget // each round costs a run, which only a long search makes up for
	switch {
	case s.Subject.Idle[sc.Sample]:
		return round(loop.IdleQuick, campaign.Round{})
	case isCreation:
		return (isShort || round(loop.CreationSweep, campaign.Round{SweepOnly: true}) && round(loop.CreationBatches, campaign.Round{BatchesOnly: true})) &&
			round(loop.CreationQuick, campaign.Round{})
	}
	return (isShort || round(loop.OtherSweep, campaign.Round{SweepOnly: true})) && round(loop.OtherQuick, campaign.Round{})
}

// laterRounds gives a scenario the rounds that follow the quick one.
func (s *search) laterRounds(t *loop.T, sc *history.Scenario, turn int) {
	round := 0
	for budget := range campaign.Budgets(s.Searcher.Budget) {
		if budget <= campaign.QuickBudget {
			continue
		}
		t.Reorder(loop.LaterRound(round).InTurn(turn))
		if round++; !s.Searcher.Search(t, sc, campaign.Round{Budget: budget}) || t.Stopped() {
			return
		}
	}
}

// searchNovel spawns a search for faults for each novel history of a sample, as it becomes due.
func (s *search) searchNovel(t *loop.T, k *campaign.SampleHistories) {
	place, n, afterCreations := loop.CreationQuick, 0, len(s.Subject.Operator.Samples)
	for novel := range k.Subject.Novel.Due(t, s.Histories.Limit()/generate.RunsPerNovel) {
		if n++; n > earlyNovel {
			place = loop.DerivedQuick
		}
		t.Spawn(place.InTurn(afterCreations+n), func(t *loop.T) { s.Searcher.SearchNovel(t, k, novel) })
	}
}

// searchWorlds spawns a search for faults for each world of a sample that deserves one. Only the life of a world can show
// that a fault loses something of another client's object, so those come first.
func (s *search) searchWorlds(t *loop.T, k *campaign.SampleHistories) {
	turn := len(s.Subject.Operator.Samples)
	for world := range k.Subject.Novel.DueWorlds(t, s.Histories.Limit()/generate.RunsPerNovel) {
		place := loop.DerivedQuick
		if world.WholeLife {
			place = loop.CreationQuick
		}
		turn++
		t.Spawn(place.InTurn(turn), func(t *loop.T) { s.Searcher.SearchWorld(t, k, world) })
	}
}

// earlyNovel is how many novel histories of each sample get their quick round before the named scenarios do.
const earlyNovel = 2

// endQuickRounds concludes the part of the search that every scenario gets.
func (s *search) endQuickRounds() error {
	// A scenario that the user has named may be one that gets no faults, or one of a pack.
	if len(s.passing) == 0 && s.Triage.Findings.Empty() && len(s.Subject.Selected.Scenarios) == 0 {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid sample of one, as in config/samples")
	}
	if !s.Triage.Findings.Blocked { // otherwise a scenario that was not generated again may still be valid
		if err := s.Folders.RemoveOutdated(); err != nil {
			return err
		}
	}
	if !s.Subject.Installing && s.Searcher.Budget > campaign.QuickBudget && slices.ContainsFunc(s.passing, s.isSearched) {
		s.Log.Notify(render.Searching, "every scenario has had a quick pass; the full search follows. Ctrl-C stops it and keeps the findings")
	}
	return nil
}

func (s *search) isSearched(sc *history.Scenario) bool { return !s.FaultFree.IsStalled(sc) }
