package diff

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// install builds both revisions, with the installation with which the working tree gets furthest.
func (c *OperatorPair) install() error {
	if err := c.build(); err != nil {
		return err
	}
	best, err := c.Head.WithBestInstallation(c.ends.search)
	if err != nil || best == c.Head {
		return err
	}
	c.Head = best
	if err := c.OpenBase(c.base.Copy); err != nil {
		return err
	}
	return c.build()
}

// build builds both revisions while the clock is paused, and lets the base follow the preparation of the working tree.
func (c *OperatorPair) build() (err error) {
	for side, p := range [2]*pipeline.Pipeline{coverage.Base: c.Base, coverage.Head: c.Head} {
		p.Searcher.Session.Options.LastWrites, c.discovered[side] = true, nil
		for i := range p.Subject.Operator.Samples {
			c.discovered[side] = append(c.discovered[side], *copyOf(&p.Subject.Operator.Samples[i]))
		}
	}
	c.mirror, c.onBase = setup.NewMirror(c.Head.Subject.Operator, c.Base.Subject.Operator), newHunter(c.Base)
	c.Head.Clock.Pause(func() {
		if err = cmp.Or(c.Head.Chooser.Err, c.Head.Loader.Build()); err != nil {
			return
		}
		if err = c.Base.Loader.Build(); err != nil {
			err = adviseBase(c.base.Explain(err))
			return
		}
		c.results, _ = openResults(c.base) // without stored results the comparison is only slower
	})
	return err
}

// copyOf returns a sample that preparation can change without changing the original.
func copyOf(sample *discover.Sample) *discover.Sample {
	own := *sample
	own.Unstructured, own.Related, own.Foreign = *sample.DeepCopy(), slices.Clone(sample.Related), slices.Clone(sample.Foreign)
	for i := range own.Related {
		own.Related[i].Unstructured = *own.Related[i].DeepCopy()
	}
	return &own
}

// mirrorInputs gives the base what the working tree has gained, such as a CRD or a stub.
func (c *OperatorPair) mirrorInputs() error {
	if !c.mirror.Update() {
		return nil
	}
	return c.Base.Scratch.WriteInputs()
}

// mirrorSamples is mirrorInputs with the samples too, which decide about the namespaces and about what is upgraded.
func (c *OperatorPair) mirrorSamples() error {
	base, head := c.Base.Subject, c.Head.Subject
	base.Operator.Samples = slices.Clone(head.Operator.Samples)
	for i := range head.Operator.Samples {
		base.Skipped[&base.Operator.Samples[i]] = head.Skipped[&head.Operator.Samples[i]]
	}
	c.mirror.Update()
	return c.Base.Scratch.WriteInputs()
}

// startBase supplies what only the base needs in order to start, such as the CRD of a kind that the change stops watching. It reports
// whether the base starts.
func (c *OperatorPair) startBase(t *loop.T) bool {
	all := c.Base.Subject.Creations()
	if len(all) == 0 {
		return false
	}
	r := t.One(c.Base.Loader.Adapted(all[0], c.Head.Runner.Seed))
	if r.Status != run.Judged || len(r.Exits) == 0 && diagnose.RequestsKind(all[0].Sample, r.Trace) {
		return r.Status == run.Judged
	}
	return c.prepareOnBase(t, copyOf(all[0].Sample)).IsRead()
}

// prepareOnBase looks for the guesses with which a sample gets furthest on the base.
func (c *OperatorPair) prepareOnBase(t *loop.T, sample *discover.Sample) *setup.Attempt {
	t.All(func(t *loop.T) {
		c.Base.Attach(t)
		_, _ = c.Base.Chooser.ChooseSample(t, sample) // after an error the attempt is empty
	})
	return new(c.Base.Chooser.Attempts[sample])
}

// asDiscovered returns a copy of the sample that a revision has for the kind of another sample, or nil.
func (c *OperatorPair) asDiscovered(side coverage.Side, like *discover.Sample) *discover.Sample {
	for i := range c.discovered[side] {
		if s := &c.discovered[side][i]; s.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind() {
			return copyOf(s)
		}
	}
	return nil
}

// compareSamplesOfBase prepares on the base the kinds whose first sample does not become ready on the working tree. If the change
// breaks a sample, preparation replaces that sample or withdraws its guesses, and so hides the very case that differs.
func (c *OperatorPair) compareSamplesOfBase(t *loop.T) {
	for _, sc := range c.Head.Subject.Creations() {
		a, sample := c.Head.Chooser.Attempts[sc.Sample], c.asDiscovered(coverage.Head, sc.Sample)
		if sample == nil || a.Result == nil || c.tracker.isAnswered() || t.Stopped() {
			continue
		}
		isReplaced := sample.From != sc.Sample.From || sample.GetName() != sc.Sample.GetName()
		if !isReplaced && (a.Ready() || !c.tracker.mayAnswer(a.Result.Blocks)) {
			continue
		}
		back := setup.NewMirror(c.Base.Subject.Operator, c.Head.Subject.Operator)
		isReady := c.prepareOnBase(t, sample).Ready()
		if back.Update() { // both revisions keep the same guesses
			c.mirror.Skip()
			t.Check(c.Head.Scratch.WriteInputs())
		}
		if isReady {
			c.tracker.compare(t, c.History(history.Creation(c.Head.Subject.Operator, sample), nil), nil)
		}
	}
}

// editedSamples returns the creations of the base's versions of the samples that the change edits. A cluster that is upgraded has those.
func (c *OperatorPair) editedSamples(t *loop.T) (all []*history.Scenario) {
	for _, sc := range c.Head.Subject.Creations() {
		old, now := c.asDiscovered(coverage.Base, sc.Sample), c.asDiscovered(coverage.Head, sc.Sample)
		if old != nil && now != nil && !reflect.DeepEqual(old.Manifest(), now.Manifest()) && c.prepareOnBase(t, old).IsRead() {
			all = append(all, history.Creation(c.Base.Subject.Operator, old))
		}
	}
	return all
}

// unstarted returns the creation of a sample with which the working tree's operator exits at its start, or nil.
func (c *OperatorPair) unstarted() *history.Scenario {
	for _, sc := range c.Head.Subject.Creations() {
		if a, has := c.Head.Chooser.Attempts[sc.Sample]; has && a.Stage == guess.Exits {
			return sc
		}
	}
	return nil
}

// withoutStart returns the result for an operator that does not start. That is a regression if the base starts.
func (c *OperatorPair) withoutStart() *DiffResult {
	sc, baseStarts := c.unstarted(), false
	a := c.Head.Chooser.Attempts[sc.Sample]
	c.Sheet.AddRun(coverage.Head, a.Result.Blocks)
	_ = c.do(c.Head.Clock.CreationEnd(c.ends.command), func(t *loop.T) { // after an error, the base counts as not starting
		if baseStarts = c.startBase(t); baseStarts {
			c.tracker.compare(t, c.History(sc, nil), nil)
		}
	})
	r := Unsearched(c.Sheet, c.base.Copy.Revision)
	if blocked := pipeline.Conclude(c.Head).Blocked(); blocked != nil {
		r.Reports = blocked.Reports
	}
	gap := effect.Gap{Text: "the operator does not start", Details: []string{mask.Foreign(a.Shortfall()[0])}}
	for i := range c.Head.Asker.Asked {
		gap.Details = append(gap.Details, c.Head.Asker.Asked[i].Text)
	}
	gap.Next = cmp.Or(c.Head.Asker.Step(), "vmreplay try --verbose shows the operator's log")
	if baseStarts {
		gap.Text, gap.Next = "the operator starts only on the base", "correct the change, or the installation if the operator needs more; otherwise "+gap.Next
	}
	c.Sheet.Unblock = gap.Next
	r.AddGap(gap)
	if baseStarts {
		r.object(SearchOfChange, verdict.Failed, "the change keeps the operator from starting")
	}
	r.Unsaved = c.Head.CloseJournals(true)
	return r
}
