package diff

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/diff/reach"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A DiffResult is what a change does. Its findings are the new ones and the hazards of the upgrade.
type DiffResult struct {
	*explore.SessionResult
	behaviour.Changes
	Sheet *effect.Sheet
	// Withdrawn are the questions that do not block the change.
	Withdrawn []render.Question
}

// An OperatorPair holds the operator of the working tree and that of a base revision.
type OperatorPair struct {
	reach.Revisions
	base *pipeline.Base
	// results is nil if the base's results cannot be stored.
	results *baseResults
	mirror  *setup.Mirror
	// discovered holds each revision's samples as they were before preparation.
	discovered [2][]discover.Sample

	limits  limits
	tracker *tracker
	ends    deadlines
	leads   leadList
	onBase  *hunter
	// round is the number of schedules that each lead has in the current round of faults.
	round int
	// shared holds the IDs of the findings that the base has too.
	shared map[string]bool
}

// Open discovers the operator in the working tree. The caller must close the comparison.
func Open(ctx context.Context, o *pipeline.Options) (_ *OperatorPair, err error) {
	c := &OperatorPair{limits: limitsOf(o.Search), ends: deadlinesOf(o.Search.For), shared: map[string]bool{}}
	if c.Head, err = pipeline.Open(ctx, o, pipeline.Role{Decide: c.decide}); err != nil {
		return nil, err
	}
	return c, nil
}

// OpenBase discovers the same operator in the copy of the base, which the caller keeps until the comparison is closed.
func (c *OperatorPair) OpenBase(files *revision.Copy) (err error) {
	c.closeBase()
	if c.base, err = pipeline.OpenIn(c.Head, files); err != nil {
		return adviseBase(err)
	}
	c.Base = c.base.Pipeline
	return nil
}

func adviseBase(err error) error {
	return fmt.Errorf("%w\nName a base that has this operator and builds; vmreplay try tests the working tree alone", err)
}

// Close ends the processes of both revisions, and removes their temporary files.
func (c *OperatorPair) Close() {
	c.Head.Close()
	c.closeBase()
}

func (c *OperatorPair) closeBase() {
	if c.Base != nil {
		_ = c.Base.CloseJournals(true) // its journals are temporary
		c.Base.Close()
	}
	if c.results != nil {
		c.results.cache.Close()
	}
	c.Base, c.results = nil, nil
}

// Search adds the pack's scenarios and generated histories to a sheet, and tests the upgrade. The result is nil if the change cannot
// affect the operator. If the operator does not start, the sheet gets a gap. An error means bad input, or a revision that does not build.
func (c *OperatorPair) Search(sheet *effect.Sheet) (*DiffResult, error) {
	c.Sheet, c.tracker = sheet, newTracker(sheet, c.mayAffectAnyCase(sheet.Code))
	if len(sheet.Code.Functions) == 0 && !c.tracker.wide {
		return nil, nil
	}
	c.Head.Focus(sheet.Code)
	c.Base.Focus(sheet.Code)
	err := c.searchHead()
	switch {
	case c.Head.Scope.Interrupted(): // a signal may have killed a build, which is not an error
	case err != nil && c.unstarted() != nil:
		return c.withoutStart(), nil
	case err != nil:
		return nil, errors.Join(err, c.Head.CloseJournals(true))
	}
	if c.Base == nil { // the signal came while the base was opened again
		return nil, err
	}
	takeovers := c.testUpgrade()
	return c.result(takeovers, c.findFixed()), nil
}

// searchHead does the work on the working tree. Each step that looks for differences does nothing once the change is answered.
func (c *OperatorPair) searchHead() error {
	if err := c.install(); err != nil {
		return err
	}
	c.Head.Coverage.Own = comparesEveryFunction(c.Sheet) // scenarios and specs then give a verdict, even if no sample works
	if err := c.do(c.ends.differences, c.tracker.within(c.limits.pack, "the pack's scenarios", c.comparePack)); err != nil {
		return err
	}
	c.limitSamples()
	created, err := c.Head.CreateSamples(c.ends.search)
	if err != nil {
		return err
	}
	c.Head.Log.Notify(render.Searching, "the cases that reach the change")
	creations := c.creations(created)
	for _, step := range []loop.Task{ // preparation may restart the operator, so no run may be in progress between these steps
		func(t *loop.T) { c.startBase(t) },
		func(t *loop.T) { c.compareNamed(t, creations, created.Others) },
		c.compareSamplesOfBase,
		func(t *loop.T) { c.approach(t, creations) },
	} {
		if err := c.do(max(c.ends.differences, c.Head.Clock.Preparation+c.Head.Clock.Limit/campaign.UpgradeShare), step); err != nil {
			return err
		}
	}
	histories := c.tracker.within(c.limits.histories, "the general histories", func(t *loop.T) { c.compareHistories(t, created) })
	if err := c.do(c.ends.search, histories); err != nil {
		return err
	}
	return c.do(c.ends.search, c.tracker.within(c.limits.faults, "the faults", func(t *loop.T) { c.hunt(t, created.Passing) }))
}

// do executes a task on both revisions until the clock shows end. The base gets what a run adds to the working tree.
func (c *OperatorPair) do(end time.Duration, task loop.Task) error {
	if err := c.mirrorSamples(); err != nil {
		return err
	}
	_, err := c.Head.Do(end, func(t *loop.T) {
		observe := t.Observe
		t.Observe = func(t *loop.T, of loop.Case, r loop.CaseResult) bool {
			c.tracker.spent += costOf(r)
			again := observe(t, of, r)
			if again {
				t.Check(c.mirrorInputs())
			}
			return again
		}
		task(t)
	}, c.Base)
	return err
}

// maxUpgradeInputs is how many inputs with a difference are upgraded besides the samples.
const maxUpgradeInputs = 6

// testUpgrade lets the working tree take over from the base, and returns the number of takeovers. If a change only affects objects
// with a certain field, the bare sample would show no hazard, so the examples that set fields are upgraded too.
func (c *OperatorPair) testUpgrade() (takeovers int) {
	var inputs []*history.Scenario
	isOther := func(step action.Step) bool { _, is := step.Action.(action.Edit); return !is }
	for _, e := range c.Sheet.Examples {
		sc, schedule := reach.ScenarioOf(e.Case)
		if sc != nil && len(schedule) == 0 && !sc.History.OnlyCreates() && !slices.ContainsFunc(sc.History.Steps, isOther) && len(inputs) < maxUpgradeInputs {
			inputs = append(inputs, sc.With(sc.History))
		}
	}
	if c.Head.Scope.Interrupted() {
		return 0
	}
	end := max(c.ends.command, c.Head.Clock.Elapsed()+campaign.MinCreationTime)
	_ = c.do(end, func(t *loop.T) { // without a takeover there is no verdict
		c.base.OnlyConverged = c.tracker.exceeds(c.limits.upgrade)
		takeovers = pipeline.FindHazards(t, c.Head, c.base, append(c.editedSamples(t), inputs...))
		if slices.ContainsFunc(c.Sheet.Code.Functions, c.tracker.hasNotRun) {
			c.Head.Coverage.Explain(t)
		}
	})
	return takeovers
}
