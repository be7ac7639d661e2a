package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A hunter searches leads for findings on one revision.
type hunter struct {
	*pipeline.Pipeline
	// scenarios and samples hold this revision's copies of those of the other revision, and packs the scenarios that have run.
	scenarios map[*history.Scenario]*history.Scenario
	samples   map[*discover.Sample]*history.Scenario
	packs     map[*lead]*campaign.PackScenario
}

func newHunter(p *pipeline.Pipeline) *hunter {
	return &hunter{p, map[*history.Scenario]*history.Scenario{}, map[*discover.Sample]*history.Scenario{}, map[*lead]*campaign.PackScenario{}}
}

// own returns a scenario as this revision runs it. A copy learns its own checks, because the revisions may end differently.
func (h *hunter) own(sc *history.Scenario) *history.Scenario {
	switch {
	case sc == nil || sc.Operator == h.Subject.Operator:
		return sc
	case sc.OnlyCreates():
		return h.creationOf(sc.Sample)
	case h.scenarios[sc] == nil:
		own := h.Subject.Adapt(sc)
		own.Name, own.Sample, own.Like = sc.Name, h.creationOf(sc.Sample).Sample, h.own(sc.Like)
		h.scenarios[sc] = own
	}
	return h.scenarios[sc]
}

// creationOf returns this revision's creation of a sample of the other revision.
func (h *hunter) creationOf(sample *discover.Sample) *history.Scenario {
	if h.samples[sample] == nil {
		h.samples[sample] = history.Creation(h.Subject.Operator, copyOf(sample))
	}
	return h.samples[sample]
}

// judge lets the oracles judge the creations, and the generated histories among some leads.
func (h *hunter) judge(t *loop.T, created campaign.Created, leads leadList) {
	h.Histories.Add(created, h.Searcher.Budget)
	h.Histories.Campaign.Create(t, h.Histories.Limit())
	inTurn(t, leads.sorted(), never, func(t *loop.T, l *lead) {
		if l.pack != nil || l.scenario.History.OnlyCreates() || !l.isHistory() && l.interest < takesNewPath {
			return
		}
		if of := h.Histories.Of(h.own(l.scenario)); of != nil {
			judged := l.scenario.History
			judged.Interval = 0
			of.Subject.Judge(t, judged)
		}
	})
}

// search gives a lead a round of faults, and reports whether the lead passes without faults.
func (h *hunter) search(t *loop.T, l *lead, schedules int) (passes bool) {
	if l.pack == nil {
		return h.Searcher.Search(t, h.own(l.scenario), campaign.Round{Budget: schedules})
	}
	if h.packs[l] == nil {
		sc, _, err := h.Pack.RunOne(t, *l.pack)
		h.packs[l] = sc
		t.Check(err)
	}
	passes = slices.Contains(h.Pack.Passing, h.packs[l])
	if passes && !l.pack.Unsearched {
		h.Pack.Search(t, h.packs[l], schedules)
	}
	return passes
}

// hunt searches the best leads for faults on the working tree. Only an unanswered change gets more than the first round.
func (c *OperatorPair) hunt(t *loop.T, creations []*history.Scenario) {
	if slices.ContainsFunc(c.Sheet.Code.Functions, c.tracker.hasNotRun) { // a fault may lead there
		for _, sc := range creations {
			if c.leads.named(sc.Name) == nil {
				c.leads = append(c.leads, &lead{scenario: sc})
			}
		}
	}
	h := newHunter(c.Head)
	for c.round = range campaign.Budgets(c.limits.schedules) {
		inTurn(t, c.leads.best(c.limits.leads), never, func(t *loop.T, l *lead) {
			for _, schedule := range c.tracker.schedulesOf(t, l.interest, func() { h.search(t, l, c.round) }) {
				c.compareWithFaults(t, l, schedule)
			}
		})
		if t.Stopped() || c.tracker.isAnswered() && c.limits.schedules == explore.Unlimited {
			return
		}
	}
}

func (c *OperatorPair) compareWithFaults(t *loop.T, l *lead, schedule fault.Schedule) {
	if c.tracker.isAnswered() || !t.Check(c.mirrorInputs()) {
		return
	}
	var faulted effect.SharedCase
	if l.pack != nil {
		faulted = c.Written(l.pack.Name, l.pack.Text, schedule)
	} else {
		faulted = c.History(l.scenario, schedule)
	}
	c.tracker.follow(t, faulted, faulted.Run(t, coverage.Head, 0))
}

// firstSchedules is how many schedules of a lead are compared whatever they execute. A search begins with those that fail many
// writes, and a dropped error has no block of its own.
const firstSchedules = 2

// schedulesOf does a search for faults, and returns the schedules that are worth a comparison: the first ones, and those that lead
// to a new block of a changed function.
func (k *tracker) schedulesOf(t *loop.T, found interest, search func()) (all []fault.Schedule) {
	observe := t.Observe
	defer func() { t.Observe = observe }()
	t.Observe = func(t *loop.T, c loop.Case, r loop.CaseResult) bool {
		if played, is := r.Digest.(faults.Played); is && played.Outcome != nil {
			if isNew := k.add(played.Outcome.Reach.Blocks); len(played.Schedule) > 0 && (isNew || found > unrelated && len(all) < firstSchedules) {
				all = append(all, played.Schedule)
			}
		}
		return observe != nil && observe(t, c, r)
	}
	search()
	return all
}

// searchBase gives a lead the same round on the base, and reports whether that round was complete.
func (c *OperatorPair) searchBase(t *loop.T, l *lead, schedules int) bool {
	if l.pack == nil { // the creation tells whether a finding is doubtful
		_, err := c.Base.Learner.Ensure(t, c.onBase.creationOf(l.scenario.Sample))
		t.Check(err)
	}
	return c.onBase.search(t, l, schedules) && !t.Stopped()
}

// findFixed searches the best leads on the base. It returns the findings that the working tree lacks, and whose replay passes there.
func (c *OperatorPair) findFixed() (fixed []*finding.Finding) {
	if c.Head.Scope.Interrupted() {
		return nil
	}
	leads := slices.DeleteFunc(c.leads.best(c.limits.leadsOfBase), func(l *lead) bool { return l.interest == unrelated })
	_, _ = c.Base.Do(c.ends.command, c.tracker.within(c.limits.fixed, "the search for fixed bugs", func(t *loop.T) { // a base that cannot be searched has no fixed bugs to show
		var created campaign.Created
		inTurn(t, leads, never, func(t *loop.T, l *lead) {
			c.searchBase(t, l, min(c.limits.schedules, campaign.QuickBudget))
			if l.pack == nil && c.Head.Histories.Of(l.scenario) != nil && !slices.Contains(created.Passing, c.onBase.creationOf(l.scenario.Sample)) {
				created.Passing = append(created.Passing, c.onBase.creationOf(l.scenario.Sample))
			}
		})
		if len(c.Sheet.Examples) > 0 { // otherwise the oracles would see what they have seen on the working tree
			c.onBase.judge(t, created, leads)
			t.Await(never)
		}
		for _, g := range c.Base.Triage.Findings.Groups {
			f := &g.Shown
			mayBeFixed := f.Doubt == "" && c.Head.Triage.Findings.WithID(f.ID) == nil
			if mayBeFixed && finding.Compare(finding.Present, replayOn(c.Head, c.base.Found[f.ID], f)) == finding.Fixed {
				fixed = append(fixed, f)
			}
		}
	}), c.Head)
	return fixed
}
