package pipeline

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// GuidedStrategy is the strategy of reproduce. It continues from the runs that come nearest to a bug report.
type GuidedStrategy struct {
	*Pipeline

	guide *Guide
	// created holds the named scenarios that have not been used yet.
	created campaign.Created
	// ofPack holds the pack's scenarios that have not been used yet.
	ofPack []operator.ProfileScenario
	// packHadTurn reports that the last history was a scenario of the pack.
	packHadTurn bool
	// started reports that the generated histories have been spawned.
	started bool
}

// NewGuidedStrategy returns the strategy for a pipeline that follows guide.
func NewGuidedStrategy(p *Pipeline, guide *Guide) *GuidedStrategy {
	return &GuidedStrategy{Pipeline: p, guide: guide, ofPack: p.packScenariosFor(guide.Search.Goal)}
}

// Prepare is the task that creates the samples which come nearest to the report.
func (gd *GuidedStrategy) Prepare(t *loop.T) {
	gd.guide.sortSamples(gd.Subject.Operator.Samples) // another installation comes with its own samples
	err := gd.keepNearestSamples(t)
	if err == nil {
		gd.created, err = gd.Learner.CreateSamples(t)
	}
	t.Check(err)
}

// Search is the task that runs histories and schedules until a run shows what the report does. It keeps the class
// loop.First, so the histories get their turns only while it waits for them.
func (gd *GuidedStrategy) Search(t *loop.T) {
	defer t.Stop()
	g := gd.guide.Search
	if g.Done() || t.Stopped() {
		return
	}
	g.CanSelect = gd.canSelect
	canRun := len(gd.ofPack) > 0 || gd.ownersCanRun() // a pack's scenarios reach controllers that no sample does
	if len(gd.created.Passing)+len(gd.created.Duplicating)+len(gd.ofPack) == 0 {
		t.Check(errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid manifest of one in the report or the repository"))
		return
	}
	for _, sc := range gd.created.Passing {
		if r := gd.Chooser.Attempts[sc.Sample].Result; r != nil {
			g.Observe(gd.startOf(sc, true), r)
		}
	}
	if !canRun {
		return
	}
	if len(gd.ofPack) > 0 {
		g.Scouts = g.Runs() + min(len(gd.ofPack), len(gd.Subject.PackScenarios())+packScouts)
	}
	gd.Histories.Campaign.Wants = gd.guide.Wants
	campaign.FollowHistories(t, gd.follow)
	gd.Log.Notify(render.Searching, "for a run that shows what the report does")
	if err := g.Run(t, gd.runMore); !t.Stopped() { // otherwise the error is that of an abandoned run
		t.Check(err)
	}
}

// follow continues a history first if its run comes nearer to the report than earlier runs.
func (gd *GuidedStrategy) follow(t *loop.T, sc *history.Scenario, r *run.Result) {
	if !t.Stopped() && sc.Checks.Oracles && gd.guide.Search.Observe(gd.startOf(new(*sc), false), r) { // a survey of fields has no checks
		gd.Histories.Of(sc).Subject.ContinueFirst(sc.History)
	}
}

// runMore runs the next history, and returns false if none is left. After the scouts, the pack and the samples take turns,
// because a pack may have more scenarios than the user has time for.
func (gd *GuidedStrategy) runMore(t *loop.T) bool {
	if len(gd.ofPack) == 0 {
		return gd.runMoreOfSamples(t)
	}
	if g := gd.guide.Search; gd.packHadTurn && g.Runs() >= g.Scouts {
		gd.packHadTurn = false
		gd.runMoreOfSamples(t)
		return true
	}
	sc := gd.ofPack[0]
	gd.ofPack = gd.ofPack[1:]
	gd.packHadTurn = true
	return t.Check(gd.runPackScenario(t, sc))
}

// runMoreOfSamples runs the next named scenario, or else waits for the next generated history. It returns false if none is left.
func (gd *GuidedStrategy) runMoreOfSamples(t *loop.T) bool {
	g, hs := gd.guide.Search, gd.Histories
	for len(gd.created.Others) > 0 {
		sc := gd.created.Others[0]
		gd.created.Others = gd.created.Others[1:]
		if gd.Subject.LeftOut(sc) || sc.Slow {
			continue
		}
		series, err := gd.FaultFree.Run(t, sc, campaign.Once)
		if series.Last != nil {
			g.Observe(gd.startOf(sc, false), series.Last)
		}
		return t.Check(err)
	}
	if !gd.started {
		gd.started = true
		hs.Add(gd.created, gd.Searcher.Budget)
		hs.Campaign.Create(t, hs.Limit())
		hs.Campaign.Start()
		return true
	}
	before := g.Runs()
	for _, field := range g.BlockingFields() {
		for _, k := range hs.Samples {
			if gd.Log.FirstTime([2]any{k, field}) {
				k.Subject.EditFirst(field)
			}
		}
	}
	return t.Await(func() bool { return g.Runs() > before && !t.IsAnalysing() })
}
