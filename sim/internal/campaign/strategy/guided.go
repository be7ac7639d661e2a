package strategy

import (
	"errors"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// Guided is the strategy of reproduce. It continues from the runs that come nearest to a bug report. The caller must
// close it.
type Guided struct {
	log       *notice.Log
	scope     *stop.Scope
	clock     *campaign.Clock
	subject   *prepare.Subject
	chooser   *prepare.Chooser
	scratch   *workspace.Scratch
	folders   *workspace.Folders
	faultFree *campaign.FaultFree
	learner   *campaign.Learner
	searcher  *campaign.Searcher
	histories *campaign.Histories
	pack      *campaign.PackScenarios

	guide *Guide
	// created holds the named scenarios that have not been used yet.
	created campaign.Created
	// ofPack holds the pack's scenarios that have not been used yet.
	ofPack []profile.Scenario
	// cut reports that the time limit has ended Prepare.
	cut bool
	// release closes the scenarios that the search has opened.
	release []func()
}

// NewGuided returns the strategy for a pipeline that follows guide.
func NewGuided(p *pipeline.Pipeline, guide *Guide) *Guided {
	return &Guided{
		log: p.Log, scope: p.Scope, clock: p.Clock, subject: p.Subject, chooser: p.Chooser,
		scratch: p.Scratch, folders: p.Folders, faultFree: p.FaultFree, learner: p.Learner, searcher: p.Searcher,
		histories: p.Histories, pack: p.Pack,
		guide: guide, ofPack: p.Subject.PackScenarios(),
	}
}

// Prepare creates the samples that come nearest to the report.
func (gd *Guided) Prepare(end time.Duration) (err error) {
	gd.guide.sortSamples(gd.subject.Operator.Samples) // another installation comes with its own samples
	gd.cut = gd.clock.Until(gd.clock.CreationEnd(end), func() {
		if err = gd.keepNearestSamples(); err == nil {
			gd.created, err = gd.learner.CreateSamples()
		}
	}, gd.scope)
	return err
}

// Search runs histories and schedules until a run shows what the report does.
func (gd *Guided) Search(end time.Duration) (err error) {
	g := gd.guide.Search
	if g.Done() || gd.scope.Interrupted() || gd.cut {
		return nil
	}
	canRun := gd.ownersCanRun()
	if len(gd.created.Passing)+len(gd.created.Duplicating)+len(gd.ofPack) == 0 {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid manifest of one in the report or the repository")
	}
	for _, sc := range gd.created.Passing {
		if r := gd.chooser.Attempts[sc.Sample].Result; r != nil {
			g.Observe(gd.startOf(sc, true), r)
		}
	}
	if !canRun {
		return nil
	}
	gd.histories.Campaign.Filter = gd.guide
	gd.log.Notify(notice.Searching, "for a run that shows what the report does")
	gd.clock.Until(end, func() {
		err = g.Run(gd.scope.Context(), gd)
		if stop.Aborted(gd.scope.Context()) { // the error is that of an abandoned run
			err = nil
		}
	}, gd.scope)
	return err
}

// Observe continues a history first if its run comes nearer to the report than earlier runs.
func (gd *Guided) Observe(sc *workload.Scenario, r *simrun.Result) {
	if sc.Checks.Oracles && gd.guide.Search.Observe(gd.startOf(sc, false), r) { // a survey of fields has no checks
		gd.histories.Of(sc).Subject.ContinueFirst(sc.History)
	}
}

// Close releases the scenarios that the search has opened.
func (gd *Guided) Close() {
	for _, release := range slices.Backward(gd.release) {
		release()
	}
}

// maxIdleRaises is how often the limit of the histories is raised without a run before they count as exhausted.
const maxIdleRaises = 200

// RunMore implements reproduce.Histories. It runs the next scenario of the pack, or else the next named one, or else
// the next generated histories.
func (gd *Guided) RunMore() (bool, error) {
	g, hs := gd.guide.Search, gd.histories
	if len(gd.ofPack) > 0 {
		sc := gd.ofPack[0]
		gd.ofPack = gd.ofPack[1:]
		return true, gd.runPackScenario(sc)
	}
	for len(gd.created.Others) > 0 {
		sc := gd.created.Others[0]
		gd.created.Others = gd.created.Others[1:]
		if gd.subject.LeftOut(sc) || sc.Slow {
			continue
		}
		series, err := gd.faultFree.Run(sc, campaign.Once)
		if series.Last != nil {
			g.Observe(gd.startOf(sc, false), series.Last)
		}
		return true, err
	}
	if created := gd.created; created.Passing != nil {
		gd.created = campaign.Created{}
		return true, hs.Plan(created)
	}
	before := g.Runs()
	for _, field := range g.BlockingFields() {
		for _, k := range hs.Samples {
			if gd.log.FirstTime([2]any{k, field}) {
				k.Subject.EditFirst(field)
			}
		}
	}
	for range maxIdleRaises {
		hs.Limit++
		if err := hs.Campaign.Run(gd.scope.Context(), hs.Limit); err != nil || g.Runs() > before {
			return true, err
		}
	}
	return false, nil
}
