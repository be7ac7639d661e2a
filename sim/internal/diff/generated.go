package diff

import (
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/reach"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// creations returns the scenario that creates each sample that runs, whether or not it passes its checks.
func (c *OperatorPair) creations(created campaign.Created) []*history.Scenario {
	var all []*history.Scenario
	for _, sc := range created.Others { // each sample has a restart, which is to end like its creation
		if sc.Like != nil && sc.Sample.Base == nil && !c.Head.Subject.Skipped[sc.Sample] && !slices.Contains(all, sc.Like) {
			all = append(all, sc.Like)
		}
	}
	return all
}

// compareNamed compares the creations, and then the other named scenarios, such as the deletion and the restart.
func (c *OperatorPair) compareNamed(t *loop.T, creations, others []*history.Scenario) {
	p, leads := c.Head, map[*history.Scenario]*lead{}
	visit := func(t *loop.T, sc *history.Scenario) {
		if p.Subject.LeftOut(sc) {
			return
		}
		series, err := p.FaultFree.Run(t, sc, campaign.Conditions{Seeds: 1})
		if t.Check(errors.Join(err, c.mirrorInputs())) && series.Last != nil {
			p.Coverage.AddBlocks(series.Last.Blocks)
			leads[sc] = &lead{scenario: sc, fails: series.Traces == nil, interest: c.tracker.follow(t, c.History(sc, nil), behaviour.ObservationOf(series.Last))}
		}
	}
	inTurn(t, creations, never, visit)
	for _, sc := range creations {
		c.leads.add(leads[sc])
	}
	others = slices.Clone(others)
	slices.SortStableFunc(others, func(a, b *history.Scenario) int { return c.leads.byInterest(b, a) })
	inTurn(t, others, c.tracker.exceeds(c.limits.named), func(t *loop.T, sc *history.Scenario) {
		if !c.tracker.isAnswered() || c.leads.interestOf(sc.Sample) > unrelated { // the change may break the deletion too
			visit(t, sc)
		}
	})
	for _, sc := range others {
		c.leads.add(leads[sc])
	}
}

// approach searches for the cases that reach the changed blocks which no case has executed.
func (c *OperatorPair) approach(t *loop.T, creations []*history.Scenario) {
	if len(c.Sheet.Unanswered())+len(c.Sheet.Missed()) == 0 {
		return
	}
	var starts []reach.StartSample
	for _, sc := range creations {
		starts = append(starts, reach.StartSample{Scenario: sc})
	}
	found := reach.Search(t, &c.Revisions, starts)
	for _, e := range c.Sheet.Examples { // these are shrunk, and the likeliest to have a new finding
		if sc, _ := reach.ScenarioOf(e.Case); sc != nil && sc.Generated && !sc.History.OnlyCreates() {
			c.addHistory(sc, differs)
		}
	}
	for _, reaching := range found {
		switch sc, _ := reach.ScenarioOf(reaching); {
		case sc == nil:
		case sc.History.OnlyCreates(): // a fault leads to the change
			if i := slices.IndexFunc(creations, func(other *history.Scenario) bool { return other.Sample == sc.Sample }); i >= 0 {
				c.leads.add(&lead{scenario: creations[i], interest: takesNewPath})
			}
		default:
			c.addHistory(sc, takesNewPath)
		}
	}
}

// comparing is the order of a task that compares a history with the base. It goes before further histories, because it
// holds a whole run.
var comparing = loop.Order{Class: loop.First}

// compareHistories lets the oracles judge the leads. Unless the change is answered, it then compares the histories and worlds of try.
func (c *OperatorPair) compareHistories(t *loop.T, created campaign.Created) {
	p := c.Head
	if !slices.ContainsFunc(c.Sheet.Code.Functions, c.tracker.hasNotRun) { // otherwise any kind may lead to that function
		isUnrelated := func(sc *history.Scenario) bool { return c.leads.interestOf(sc.Sample) == unrelated }
		created.Passing = slices.DeleteFunc(slices.Clone(created.Passing), isUnrelated)
		created.Duplicating = slices.DeleteFunc(slices.Clone(created.Duplicating), isUnrelated)
		p.Coverage.WithoutSamples = p.Coverage.Own && len(created.Passing)+len(created.Duplicating) == 0
	}
	if c.limits.histories != unlimited && len(created.Passing) > 1 { // the creations of other kinds would use up the limit
		most := c.leads.interestOf(slices.MaxFunc(created.Passing, c.leads.byInterest).Sample)
		created.Passing = slices.DeleteFunc(slices.Clone(created.Passing), func(sc *history.Scenario) bool { return c.leads.interestOf(sc.Sample) < most })
	}
	// The named scenarios report first, so that a failure which a history shows too keeps the ID that baselines know.
	inTurn(t, c.leads, never, func(t *loop.T, l *lead) {
		if l.fails && !l.scenario.OnlyCreates() && !p.FaultFree.IsStalled(l.scenario) {
			_, err := p.Learner.Ensure(t, l.scenario)
			t.Check(err)
		}
	})
	observe, isOver := t.Observe, never
	defer func() { t.Observe = observe }()
	campaign.FollowHistories(t, func(t *loop.T, sc *history.Scenario, r *run.Result) {
		if isOver() || p.Clock.Limit > 0 && p.Clock.Elapsed() > c.ends.differences {
			p.Histories.Campaign.End()
		}
		t.Spawn(comparing, func(t *loop.T) {
			found := c.tracker.follow(t, c.History(sc, nil), behaviour.ObservationOf(r))
			if sc.Checks.Oracles && sc.History.Oracle == "" && !sc.History.OnlyCreates() && r.Status == run.Judged && !r.Red() {
				c.addHistory(sc, found).passesOracles = true
			}
		})
	})
	p.Histories.Campaign.Ignores = c.tracker.isUnrelated
	newHunter(p).judge(t, created, c.leads)
	// By default, a user who has a difference to look at does not wait for these, because the directed search has aimed at the rest.
	isOver = func() bool {
		return c.tracker.isAnswered() || c.limits.histories != unlimited && !c.tracker.wide && len(c.Sheet.Examples) > 0
	}
	if !isOver() {
		p.Histories.Campaign.Start()
	}
	t.Await(never) // until all histories have ended
}
