package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxObservedSteps bounds the run that looks for a steady state. An operator that polls every second needs more.
const maxObservedSteps = 10_000

// Health holds what the runs without faults show about the health of the samples. See package doubt.
type Health struct {
	// Samples are in the order of their first runs.
	Samples []*SampleHealth
}

// SampleHealth is the assessment of a sample's latest creation.
type SampleHealth struct {
	Sample *discover.Sample
	*doubt.Reference

	// Works reports that the operator makes children for the sample, and lacks nothing that the simulation could give it.
	Works bool
	// hash identifies the run that was assessed.
	hash uint64
}

func (h *Health) of(sample *discover.Sample) *SampleHealth {
	if i := slices.IndexFunc(h.Samples, func(s *SampleHealth) bool { return s.Sample == sample }); i >= 0 {
		return h.Samples[i]
	}
	return nil
}

// assess records the health of r, the first run of a scenario's series, which c describes.
func (ff *FaultFree) assess(t *loop.T, sc *history.Scenario, c loop.Case, r *run.Result) {
	h := &ff.Health
	known := h.of(sc.Sample)
	switch {
	case r.Status != run.Judged || ff.Triage.FollowsReport:
	case sc.OnlyCreates() && sc.Election == nil && known == nil:
		h.Samples = append(h.Samples, ff.assessCreation(t, sc, c, r))
	case sc.OnlyCreates() && sc.Election == nil:
		if known.hash != r.Trace.Hash { // the inputs have changed
			*known = *ff.assessCreation(t, sc, c, r)
		}
	}
}

// assessCreation assesses the run r of a creation, and continues the run if that is needed to see a steady state. A
// sample with a cron schedule has no such state, and a hot loop is a finding of its own.
func (ff *FaultFree) assessCreation(t *loop.T, sc *history.Scenario, c loop.Case, r *run.Result) *SampleHealth {
	ref := doubt.Assess(doubt.SampleSetting{Operator: ff.Subject.Operator, Sample: sc.Sample, Guesses: ff.Guesses}, r)
	if sc.Period == 0 && !slices.Contains(r.Failed(), check.HotLoop) && ref.MayBeUnsteady(r) {
		longer := t.One(loop.Case{World: c.World, Seed: c.Seed, Extra: doubt.Observation, Limits: engine.Limits{Steps: maxObservedSteps}})
		if longer.Status == run.Judged {
			ref.Observe(longer.Result)
		}
	}
	return &SampleHealth{Sample: sc.Sample, Reference: ref, Works: ref.Obstacle == nil && diagnose.HasChildren(sc.Sample, r.Trace), hash: r.Trace.Hash}
}

// reference returns the assessment by which Triage judges the failures of a scenario, or nil if there is none. sc is nil
// if the user wrote the scenario. Neither such a scenario nor a bug report is doubted, because each states what is wrong.
func (ff *FaultFree) reference(sc *history.Scenario) *doubt.Reference {
	if sc == nil || ff.Triage.FollowsReport {
		return nil
	}
	if known := ff.Health.of(sc.Sample); known != nil {
		return known.Reference
	}
	return nil
}

// isUnhealthy reports whether the creation of a scenario's sample has an obstacle.
func (ff *FaultFree) isUnhealthy(sc *history.Scenario) bool {
	ref := ff.reference(sc)
	return ref != nil && ref.Obstacle != nil
}

// IsStalled reports whether a scenario's sample fails at the same step in every run, and so gets nothing but
// preparation. init records its scenarios all the same, so that a later change of the operator shows.
func (ff *FaultFree) IsStalled(sc *history.Scenario) bool {
	ref := ff.reference(sc)
	return ref != nil && ref.Stalled != "" && !ff.Subject.Installing
}

// isBlocked reports whether a scenario's sample is not healthy, or waits for an answer.
func (ff *FaultFree) isBlocked(sc *history.Scenario) bool {
	ref := ff.reference(sc)
	return ff.Asker.Blocks(sc.Sample) || ref != nil && (ref.Stalled != "" || ref.Obstacle != nil)
}

// teachesNothing reports whether init is recording a scenario whose sample is blocked. What such a run ends with must
// not become an expectation, because the scenario would then fail as soon as the user has supplied what is missing.
func (ff *FaultFree) teachesNothing(sc *history.Scenario) bool {
	return ff.Subject.Installing && ff.isBlocked(sc)
}

// unsteadyKinds returns the kinds whose end state depends on when a run of the scenario ends. If there are any, the
// sample's own kind is among them, because its status follows theirs.
func (ff *FaultFree) unsteadyKinds(sc *history.Scenario) []string {
	if ref := ff.reference(sc); ref != nil && len(ref.Restless) > 0 && !ff.Subject.Installing {
		return append(slices.Clone(ref.Restless), sc.Sample.GetKind())
	}
	return nil
}
