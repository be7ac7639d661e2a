package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// kindProgress is the furthest that the operator got with the creation of a kind's sample.
type kindProgress struct {
	name string
	coverage.Readiness
	// missed are the first scenarios in each of which the operator had a new unmet request.
	missed []*history.Scenario
}

// maxMissed bounds the scenarios of a kind that are repeated to explain blockers.
const maxMissed = 3

// CoverageTotal adds up how much of the operator the runs have exercised.
type CoverageTotal struct {
	Log     *render.Log
	Subject *setup.OperatorUnderTest
	Loader  *setup.Loader
	// Own reports that a scenario which the user wrote was searched.
	Own bool
	// WithoutSamples reports that the search has left out the samples on purpose, so their kinds are no gap.
	WithoutSamples bool

	// ran holds the blocks of the runs whose failure would have been a finding, and faultFree those of them that ran
	// without a fault.
	ran, faultFree coverage.BlockSet
	// misses holds the unmet requests that Explain has located.
	misses []coverage.Miss
	kinds  []*kindProgress
	report *coverage.Measurement
}

// AddBlocks counts some blocks of statements as covered.
func (cv *CoverageTotal) AddBlocks(blocks []uint64) {
	if cv.ran == nil {
		cv.ran = coverage.BlockSet{}
	}
	cv.ran.Add(blocks)
}

// addFaultFree is AddBlocks for a run without faults.
func (cv *CoverageTotal) addFaultFree(blocks []uint64) {
	if cv.faultFree == nil {
		cv.faultFree = coverage.BlockSet{}
	}
	cv.faultFree.Add(blocks)
	cv.AddBlocks(blocks)
}

// addRun adds a run without faults to the coverage. Only the bare creation of a sample decides about its
// readiness: an object that is scaled to zero or deleted is ready without any work.
func (cv *CoverageTotal) addRun(sc *history.Scenario, r *run.Result) {
	cv.addFaultFree(r.Blocks)
	if r.Status != run.Judged {
		return
	}
	k := cv.progressOf(sc.Sample.GetKind())
	if sc.OnlyCreates() {
		if now := cv.Subject.Readiness(sc.Sample, r.Trace); !k.State.Better(now.State) {
			k.Readiness = now
		}
	}
	for _, m := range diagnose.Misses(diagnose.ReadsOf(cv.Subject.Operator, r)) {
		if cv.Log.FirstTime([2]any{k, m.Need}) && len(k.missed) < maxMissed && !slices.Contains(k.missed, sc) {
			k.missed = append(k.missed, sc)
		}
	}
}

func (cv *CoverageTotal) progressOf(kind string) *kindProgress {
	i := slices.IndexFunc(cv.kinds, func(k *kindProgress) bool { return k.name == kind })
	if i < 0 {
		i, cv.kinds = len(cv.kinds), append(cv.kinds, &kindProgress{name: kind, Readiness: coverage.Readiness{State: coverage.NotRun}})
	}
	return cv.kinds[i]
}

// Report returns what has been exercised. It is first called when all runs are over, and then keeps its result.
func (cv *CoverageTotal) Report(samples []*SampleHistories, health *Health) *coverage.Measurement {
	if cv.report != nil {
		return cv.report
	}
	for i := range cv.Subject.Operator.Samples {
		sample := &cv.Subject.Operator.Samples[i]
		if k := cv.progressOf(sample.GetKind()); cv.Subject.Skipped[sample] && !k.State.Better(coverage.Idle) {
			k.Readiness = coverage.Readiness{State: coverage.NotRun, Evidence: "it was skipped"}
		} else if k.State == coverage.NotRun && health.of(sample) == nil && len(cv.Subject.PackScenarios()) == 0 {
			k.Evidence = "the search ended while the samples were being prepared"
		}
	}
	for _, h := range health.Samples {
		if k := cv.progressOf(h.Sample.GetKind()); h.Works && k.State == coverage.NeverReady {
			k.State = coverage.Steady
		}
	}
	if len(cv.Subject.Choice.Kinds) > 0 || cv.Subject.Choice.Focus.Only { // the other controllers were not asked for
		cv.Subject.Code().Narrow(cv.ran)
	}
	cv.report = cv.Subject.Code().Report(cv.ran, cv.misses)
	for _, k := range cv.kinds {
		if cv.WithoutSamples && !k.State.Exercised() {
			continue
		}
		kind := coverage.KindProgress{Name: k.name, Readiness: k.Readiness}
		var inputs []coverage.VariedInput
		for _, h := range samples {
			if h.creation.Sample.GetKind() != k.name {
				continue
			}
			kind.Histories += h.Subject.Tally.Histories
			if kind.State == coverage.Idle && h.Subject.Tally.ActsInSomeWorld {
				kind.Readiness = coverage.Readiness{State: coverage.Unreported, Evidence: "the operator acts only after a long wait, or with other objects"}
			}
			inputs = h.Subject.Tally.AddInputsTo(inputs)
			if h.Subject.FieldsTried() >= kind.FieldsTried {
				kind.Fields, kind.FieldsTried = len(h.Subject.Fields), h.Subject.FieldsTried()
			}
		}
		for _, in := range inputs {
			in.For = k.name
			cv.report.Inputs = append(cv.report.Inputs, in)
		}
		cv.report.Kinds = append(cv.report.Kinds, kind)
	}
	return cv.report
}

// Explain is the task that repeats some scenarios, to learn where in its code the operator makes its unmet requests.
func (cv *CoverageTotal) Explain(t *loop.T) {
	for _, k := range cv.kinds {
		for _, sc := range k.missed {
			if r, _ := cv.Loader.Inspect(t, sc); r != nil { // the scenario has run before, and blockers are useful without misses too
				cv.misses = append(cv.misses, diagnose.Misses(diagnose.ReadsOf(cv.Subject.Operator, r))...)
			}
		}
	}
}
