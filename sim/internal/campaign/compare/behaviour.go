package compare

import (
	"crypto/sha256"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
)

const (
	// maxRemembered bounds the runs of the base that are kept for the comparison. Others are repeated.
	maxRemembered = 300
	// maxUpgradeInputs is how many inputs with a difference are upgraded besides the samples.
	maxUpgradeInputs = 6
	// effortSeeds is how many runs of each revision a change in requests or time must show in.
	effortSeeds = 3
)

// behaviourState is what a comparison has seen of the behaviour of both revisions.
type behaviourState struct {
	behaviour.Comparer
	// remembered holds the base's runs of its own histories, by the digest of their scenario.
	remembered map[[sha256.Size]byte]*behaviour.Run
	// compared counts the histories that ran on both revisions, and incomparable those that only one can run.
	compared, incomparable int
	// before and after hold the requests of all compared histories.
	before, after behaviour.Requests
	efforts       []kindEffort
}

// A kindEffort is the change in what it takes to set up the sample of a kind.
type kindEffort struct {
	kind string
	behaviour.Effort
}

// A pair runs the histories of one sample on both revisions. It implements behaviour.Subject.
type pair struct {
	comparison *Comparison
	creation   *workload.Scenario
}

func (p pair) Script(h history.History) *history.Script { return p.creation.With(h).Script() }

func (p pair) Run(t *loop.T, h history.History, seed uint64) (base, head *behaviour.Run) {
	sc := p.creation.With(h)
	both := t.Run(p.comparison.base.Loader.Adapted(sc, seed), p.comparison.head.Loader.Adapted(sc, seed))
	return behaviour.Of(both[0].Result), behaviour.Of(both[1].Result)
}

// digest identifies a scenario of either revision as the base runs it.
func (c *Comparison) digest(sc *workload.Scenario) [sha256.Size]byte {
	text, _ := c.base.Subject.Adapt(sc).YAML() // it has been rendered before
	return sha256.Sum256(text)
}

// remember keeps the run of one of the base's histories, because the working tree mostly has the same.
func (c *Comparison) remember(_ *loop.T, sc *workload.Scenario, r *simrun.Result) {
	if c.behaviour.remembered == nil {
		c.behaviour.remembered = map[[sha256.Size]byte]*behaviour.Run{}
	}
	if len(c.behaviour.remembered) < maxRemembered {
		c.behaviour.remembered[c.digest(sc)] = behaviour.Of(r)
	}
}

// compare compares the run of one of the working tree's histories with that on the base.
func (c *Comparison) compare(t *loop.T, sc *workload.Scenario, r *simrun.Result) {
	b := &c.behaviour
	before, after := b.remembered[c.digest(sc)], behaviour.Of(r)
	if after == nil || sc.Period != 0 || c.head.Scope.Interrupted() { // a cron schedule has no end state
		return
	}
	if before == nil {
		before = behaviour.Of(t.One(c.base.Loader.Adapted(sc, c.head.Runner.Seed)).Result)
	}
	if before == nil && c.head.Scope.Interrupted() {
		return
	} else if before == nil {
		b.incomparable++
		return
	}
	b.compared++
	if b.before == nil {
		b.before, b.after = behaviour.Requests{}, behaviour.Requests{}
	}
	b.before.Add(before, 0)
	b.after.Add(after, 0)
	t.Analyse(func() { b.Add(t, pair{c, sc}, sc.History, before, after) })
}

// compareCreations compares the creation of each sample that has had no history. For all samples, it also compares the
// requests and the time that the creation takes.
func (c *Comparison) compareCreations(t *loop.T) {
	for _, sc := range c.head.Subject.Creations() {
		if c.head.Histories.Of(sc) == nil {
			creation := sc.With(history.History{})
			c.compare(t, creation, t.One(c.head.Loader.Adapted(creation, c.head.Runner.Seed)).Result)
		}
		var before, after []*behaviour.Run
		for seed := uint64(1); seed <= effortSeeds && sc.Period == 0 && !c.head.Scope.Interrupted(); seed++ {
			if old, now := (pair{c, sc}).Run(t, history.History{}, seed); old != nil && now != nil {
				before, after = append(before, old), append(after, now)
			}
		}
		if len(before) == effortSeeds {
			effort := behaviour.CompareEffort(before, after, after[0].Created(sc.Sample.Ref()))
			c.behaviour.efforts = append(c.behaviour.efforts, kindEffort{sc.Sample.GetKind(), effort})
		}
	}
}

// distinctInputs returns the scenarios that set further fields of a sample, and on which the revisions differ. If a
// change only affects objects with a certain field, an upgrade of the bare sample would show no hazard.
func (c *Comparison) distinctInputs() (all []*workload.Scenario) {
	for _, change := range c.behaviour.Changes {
		h := change.History
		onlyEdits := !slices.ContainsFunc(h.Steps, func(step history.Step) bool { _, is := step.Action.(history.Edit); return !is })
		if onlyEdits && len(h.Initial)+len(h.Steps) > 0 && len(all) < maxUpgradeInputs {
			all = append(all, change.Subject.(pair).creation.With(h))
		}
	}
	return all
}
