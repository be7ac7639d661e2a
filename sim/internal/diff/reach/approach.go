package reach

import (
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/supply"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A StartSample is a sample from which the search derives its cases.
type StartSample struct {
	// Scenario only creates the sample. It need not pass any check.
	Scenario *history.Scenario
}

// Search compares the starts, and the cases that it derives from them, until the change is answered or the budget is spent. It
// takes that budget from the options of the working tree's pipeline, and explains the missed blocks. It returns the cases that were
// the first to reach some changed block, or that show a difference. approach.ScenarioOf gives their scenarios.
func Search(t *loop.T, r *Revisions, starts []StartSample) (reaching []effect.SharedCase) {
	o, options := r.Head.Subject.Operator, r.Head.Options.Search
	starts = slices.Concat(starts, unwatched(r))
	s := newSearch(r.Sheet, budgetOf(options.Options.Budget, options.Histories, len(starts), len(r.Sheet.Unanswered())))
	s.switches = sync.OnceValues(func() ([]discover.Mode, []gocode.Flag) { return o.Modes(), discover.DeclaredFlags(o) })
	s.repair = func(side coverage.Side, result loop.CaseResult) bool {
		p := r.Head
		if side == coverage.Base {
			p = r.Base
		}
		return p.Histories.Repairer.AddCRDs(result) && t.Check(p.Scratch.WriteInputs())
	}
	s.run(t, samplesOf(r, starts))
	explain(r.Sheet, s.misses(t, o))
	if s.isCut {
		r.Head.Log.Notifyf(render.Searched, "%s aimed at the change, which used up the budget; a higher %s tries more", render.Plural(s.budget.cases, "case"), s.budget.flag)
	}
	return s.reaching
}

// unwatched returns the samples that were chosen for the change, but skipped. A flag may make the operator watch their kinds.
func unwatched(r *Revisions) (all []StartSample) {
	s := r.Head.Subject
	for i := range s.Operator.Samples {
		if one := &s.Operator.Samples[i]; s.Skipped[one] && (len(s.Choice.Kinds) > 0 || slices.Contains(s.Choice.Focus.Kinds, one.GetKind())) {
			all = append(all, StartSample{history.Creation(s.Operator, one)})
		}
	}
	return all
}

// A sample is the object of some cases.
type sample struct {
	kind   string
	caseOf func(plan) effect.SharedCase
	// subject is called on demand, because the values of a large schema take seconds.
	subject func() *subject
	// ran holds the blocks of the sample's trials on each revision.
	ran [2]coverage.BlockSet
	// requests holds what its trials without faults have sent on the working tree.
	requests map[requestType]bool
	// cost is that of the run which only creates the sample.
	cost int
}

// A subject holds what can be varied in a sample and around it.
type subject struct {
	*action.Subject
	// others are the kind's other samples, as changes of this one.
	others [][]delta.FieldChange
	// around may be nil.
	around generate.Surroundings
	// fieldsOf returns the fields of any other object.
	fieldsOf func(manifest map[string]any) []delta.FieldChanges
}

// maxOtherSamples is how many samples of a kind are candidates besides the first.
const maxOtherSamples = 32

func samplesOf(r *Revisions, starts []StartSample) (all []*sample) {
	catalogue := sync.OnceValue(func() *supply.Catalogue {
		o := r.Head.Subject.Operator
		return &supply.Catalogue{Operator: o, Corpus: values.Collect(o), Code: r.Head.Subject.Code, SuppliesLeftovers: true}
	})
	for _, start := range starts {
		all = append(all, &sample{
			kind:    start.Scenario.Sample.GetKind(),
			caseOf:  func(p plan) effect.SharedCase { return r.History(scenarioOf(start.Scenario, p), p.schedule) },
			subject: sync.OnceValue(func() *subject { return subjectOf(start.Scenario, catalogue()) }),
		})
	}
	return all
}

func scenarioOf(creation *history.Scenario, p plan) *history.Scenario {
	sc := creation.With(p.History)
	if p.mode != nil {
		sc.Sample = sc.Sample.InMode(combined(sc.Sample.Mode, *p.mode))
	}
	return sc
}

func subjectOf(creation *history.Scenario, catalogue *supply.Catalogue) *subject {
	s := &subject{Subject: creation.Subject(catalogue.Corpus), fieldsOf: supply.FieldCache(catalogue)}
	s.around = catalogue.Around(creation.Sample, &s.Target)
	for _, other := range catalogue.Corpus.Samples(creation.Sample, maxOtherSamples) {
		s.others = append(s.others, creation.ChangesTo(&other))
	}
	return s
}
