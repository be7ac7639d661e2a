package strategy

import (
	"errors"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// earlyNovel is how many novel histories of each kind are searched before its named scenarios.
const earlyNovel = 2

// Rounds is the strategy of try, init and diff. Each round first runs histories without faults, and then searches for
// faults, with a larger budget than the round before. A round does not depend on the later ones, so a longer search
// only adds findings.
type Rounds struct {
	log       *notice.Log
	scope     *stop.Scope
	clock     *campaign.Clock
	subject   *prepare.Subject
	folders   *workspace.Folders
	triage    *triage.Triage
	faultFree *campaign.FaultFree
	learner   *campaign.Learner
	searcher  *campaign.Searcher
	histories *campaign.Histories
	novel     *campaign.NovelSearcher
	pack      *campaign.PackScenarios

	created campaign.Created
	// active are the scenarios that pass without faults, in the order in which they are searched. idle are those for
	// whose sample the operator writes nothing. They are searched last.
	active, idle []*workload.Scenario
	// crds is the number of CRDs that the cluster had when the checks of created.Passing were learned.
	crds int
	// planned reports that the histories have been planned, and passed that the fields have had their first pass.
	planned, passed bool
	// packSearched reports that a pack's scenarios have had their quick search, and onlyPack that nothing else is searched.
	packSearched, onlyPack bool
}

// NewRounds returns the strategy for a pipeline.
func NewRounds(p *pipeline.Pipeline) *Rounds {
	return &Rounds{
		log: p.Log, scope: p.Scope, clock: p.Clock, subject: p.Subject, folders: p.Folders,
		triage: p.Triage, faultFree: p.FaultFree, learner: p.Learner, searcher: p.Searcher, histories: p.Histories,
		novel: p.Novel, pack: p.Pack,
	}
}

// Prepare chooses and creates the samples.
func (rs *Rounds) Prepare(end time.Duration) (err error) {
	rs.clock.Until(rs.clock.CreationEnd(end), func() { rs.created, err = rs.learner.CreateSamples() }, rs.scope)
	rs.clock.Preparation = rs.clock.Elapsed()
	return err
}

// ChangeCostlyFields begins the first round with the first pass over the fields, if that pass is costly for some kind.
// Other work that the caller does before Search can then not take the time of that pass.
func (rs *Rounds) ChangeCostlyFields(end time.Duration) (err error) {
	rs.clock.Until(end, func() {
		if err = rs.plan(); err == nil && slices.ContainsFunc(rs.histories.Campaign.Subjects, (*histories.Subject).IsCostly) {
			err = rs.firstPass()
		}
		rs.histories.Stop()
	}, rs.scope)
	return err
}

// plan plans the histories, unless that has been done.
func (rs *Rounds) plan() error {
	if rs.planned {
		return nil
	}
	rs.planned, rs.crds = true, len(rs.subject.Operator.CRDs)
	return rs.histories.Plan(rs.created)
}

// searchPack gives a pack's scenarios, which are known to matter, their quick search, unless that has been done.
func (rs *Rounds) searchPack() error {
	if rs.packSearched {
		return nil
	}
	rs.packSearched = true
	if err := rs.pack.Run(); err != nil {
		return err
	}
	if rs.onlyPack = rs.pack.Suffice(); rs.onlyPack {
		rs.searcher.Coverage.WithoutSamples = true
		rs.log.Notify(notice.Skipped, "the histories of the samples, because only the pack's scenarios run the changed functions; --kind selects samples instead")
	}
	return rs.pack.Search(rs.searcher.Quick())
}

// firstPass runs the named scenarios, and the histories that change every field, unless that has been done.
func (rs *Rounds) firstPass() error {
	if rs.passed {
		return nil
	}
	rs.passed = true
	if err := rs.searchPack(); err != nil {
		return err
	}
	if err := rs.runOnceEach(); err != nil || rs.scope.Interrupted() {
		return err
	}
	return rs.histories.RunBreadth(campaign.EarlyHistories, rs.searcher.Quick())
}

// Search runs the rounds until the budget is spent.
func (rs *Rounds) Search(end time.Duration) (err error) {
	rs.clock.Until(end, func() {
		err = rs.searchInRounds()
		rs.histories.Stop() // the runs in progress belong to the context that ends here
	}, rs.scope)
	return err
}

// Observe does nothing, because the order of the rounds is fixed.
func (*Rounds) Observe(*workload.Scenario, *simrun.Result) {}

// searchInRounds runs the first round, and then the later rounds with a budget that doubles.
func (rs *Rounds) searchInRounds() error {
	if err := rs.searchPack(); err != nil {
		return err
	}
	if rs.onlyPack {
		return onlyIf(rs.searcher.Budget > campaign.QuickBudget, func() error { return rs.pack.Search(rs.searcher.Budget) })
	}
	if err := rs.firstRound(); err != nil || rs.scope.Interrupted() {
		return err
	}
	searchable, full := slices.Concat(rs.active, rs.idle), rs.searcher.Budget
	if len(searchable) == 0 && rs.triage.Findings.Empty() {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid sample of one, as in config/samples")
	}
	if !rs.triage.Findings.Blocked { // otherwise a scenario that was not generated again may still be valid
		if err := rs.folders.RemoveOutdated(); err != nil {
			return err
		}
	}
	if rs.subject.Installing || full <= campaign.QuickBudget || len(searchable) == 0 {
		return nil
	}
	rs.log.Notify(notice.Searching, "every scenario has had a quick pass; the full search follows. Ctrl-C stops it and keeps the findings")
	return rs.laterRounds(searchable)
}

// laterRounds runs the rounds that follow the first. Their budget doubles until it is the user's.
func (rs *Rounds) laterRounds(searchable []*workload.Scenario) error {
	full := rs.searcher.Budget
	for budget := min(full, campaign.DefaultBudget); !rs.scope.Interrupted(); budget = min(full, 2*budget) {
		if err := rs.pack.Search(budget); err != nil {
			return err
		}
		if err := rs.histories.Run(budget); err != nil {
			return err
		}
		if err := rs.novel.Search(budget); err != nil {
			return err
		}
		if err := rs.searcher.Search(budget, searchable...); err != nil || budget == full {
			return err
		}
	}
	return nil
}

// firstRound gives every scenario its runs without faults and a quick search. A long round, which has many histories,
// begins with what finds most in each type of work: the first histories, which change every field, and then the
// previews of the searches.
func (rs *Rounds) firstRound() error {
	budget := rs.searcher.Quick()
	long := rs.histories.LimitFor(budget) > campaign.EarlyHistories
	searchEarlyNovel := func() error { return rs.novel.Search(earlyNovel) }
	learnOthers := func() error { return rs.learnEach(rs.created.Others) }
	for _, step := range []func() error{
		rs.plan,
		rs.firstPass,
		func() error { return onlyIf(long && !rs.outdated(), rs.previewCreations) },
		func() error { return onlyIf(long, func() error { return rs.searcher.Preview(searchEarlyNovel) }) },
		rs.searchCreations,
		rs.searcher.FinishPreviews,
		searchEarlyNovel,
		func() error { return rs.histories.Run(budget) },
		func() error { return onlyIf(rs.outdated(), rs.searchCreations) },
		func() error {
			if long {
				return rs.searcher.Preview(learnOthers)
			}
			return learnOthers()
		},
		func() error { return rs.searchReplicas(rs.active) },
		rs.searcher.FinishPreviews,
		func() error { return rs.novel.Search(budget) },
		func() error { return rs.searcher.Search(budget, rs.idle...) },
	} {
		if rs.scope.Interrupted() {
			break
		}
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// onlyIf calls step if the condition holds.
func onlyIf(so bool, step func() error) error {
	if !so {
		return nil
	}
	return step()
}

// outdated reports whether a history has added a CRD since the checks of the creations were learned. The operator
// may then create more objects.
func (rs *Rounds) outdated() bool { return rs.crds != len(rs.subject.Operator.CRDs) }

// runOnceEach runs named scenarios before the generated histories, so that a failure which both show keeps
// the ID that baselines know. It also tells the histories which code these scenarios cover.
func (rs *Rounds) runOnceEach() error {
	rs.histories.Campaign.Forecast(rs.histories.LimitFor(rs.searcher.Quick()))
	for _, sc := range rs.created.Others {
		k := rs.histories.Of(sc)
		if k == nil || rs.subject.LeftOut(sc) || sc.Like != nil {
			continue
		}
		if sc.Slow && k.Subject.IsCostly() { // a slow server is a fault, which can wait until the fields have been changed
			continue
		}
		result, err := rs.faultFree.Run(sc, campaign.Once)
		if err != nil {
			return err
		}
		if result.Traces != nil && !sc.Slow && sc.Previous == nil {
			k.Subject.Novel.Searched(sc.History, result.Last)
		}
	}
	return nil
}

// learnEach learns the checks of some scenarios, saves them, and gives each its quick pass.
func (rs *Rounds) learnEach(scenarios []*workload.Scenario) error {
	for _, sc := range scenarios {
		ok, err := rs.learner.LearnAndExport(sc)
		if ok && err == nil {
			err = rs.searchQuickly(sc)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// searchQuickly queues a passing scenario for the later rounds, and gives it its quick search unless that can wait.
func (rs *Rounds) searchQuickly(sc *workload.Scenario) error {
	switch {
	case sc.Slow || sc.Sample.Base != nil: // other scenarios have the same schedules
	case rs.subject.Idle[sc.Sample] && sc.OnlyCreates():
		rs.idle = append(rs.idle, sc)
	default:
		rs.active = append(rs.active, sc)
		return rs.searcher.Search(rs.searcher.Quick(), sc)
	}
	return nil
}

// searchCreations gives the scenarios that only create a sample their quick search. It first learns their checks
// again if those cannot be trusted.
func (rs *Rounds) searchCreations() error {
	outdated := rs.outdated()
	rs.active, rs.idle, rs.crds = nil, nil, len(rs.subject.Operator.CRDs)
	for _, sc := range rs.created.Passing {
		if outdated || rs.subject.Distrusted[sc.Sample] {
			sc.Checks = oracle.Checks{Skipped: sc.Checks.Skipped}
			if err := rs.learnEach([]*workload.Scenario{sc}); err != nil {
				return err
			}
		} else if err := rs.searchQuickly(sc); err != nil {
			return err
		}
	}
	return nil
}

// previewCreations previews the creations whose checks can be trusted. It then runs the scenarios that create the same
// objects in another order.
func (rs *Rounds) previewCreations() error {
	trusted := slices.DeleteFunc(slices.Clone(rs.created.Passing), func(sc *workload.Scenario) bool {
		return rs.subject.Distrusted[sc.Sample] || rs.subject.Idle[sc.Sample] || sc.Sample.Base != nil
	})
	err := rs.searcher.Preview(func() error { return rs.searcher.Search(rs.searcher.Quick(), trusted...) })
	rs.searcher.Previewed = nil // searchCreations finishes these searches, and may have to learn the checks again
	for _, sc := range rs.created.Others {
		if err == nil && sc.SampleFirst && slices.Contains(trusted, sc.Like) && !rs.subject.LeftOut(sc) {
			sc.Checks = sc.Like.Checks
			_, err = rs.faultFree.Run(sc, campaign.Once)
		}
	}
	return err
}
