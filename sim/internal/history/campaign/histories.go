package campaign

import (
	"iter"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/supply"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// HistoriesByBudget is the value of Histories.Count that derives the number of histories from the budget.
const HistoriesByBudget = -1

const (
	// historiesPerSchedule is how many histories a kind gets for each schedule of the budget.
	historiesPerSchedule = 5
	// CommonHistories is how many histories of a kind every shard runs. They reach most of the code, and only they may
	// add CRDs, on which the keys of all later runs depend.
	CommonHistories = historiesPerSchedule * QuickBudget
	// maxOtherSamples is how many samples of a kind get histories besides the first.
	maxOtherSamples = 8
)

// Histories runs the generated histories of the samples without faults. Package generate decides which ones, and
// shrinks those that fail.
type Histories struct {
	*Stages
	FaultFree *FaultFree
	// Count is the user's number of histories per kind, or HistoriesByBudget.
	Count int

	Campaign generate.Campaign
	Samples  []*SampleHistories
	// Names holds the names that the scenarios of histories have been given.
	Names action.Names

	// budget is the user's number of schedules per scenario.
	budget int
	fields fieldIndex
}

// SampleHistories holds the histories of one sample. It implements loop.World.
type SampleHistories struct {
	// Subject holds what the sample's histories have shown.
	Subject *generate.SampleSearch

	all *Histories
	// creation is the scenario that only creates the sample, and creationSteps the length of its run.
	creation      *history.Scenario
	creationSteps int
	// typical caches the result of typicalRun.
	typical *engine.Trace
}

// Add adds the samples whose creation passes the general checks, unless they are stalled. budget is the user's number
// of schedules per scenario.
func (hs *Histories) Add(created Created, budget int) {
	creations := slices.DeleteFunc(slices.Concat(created.Passing, created.Duplicating), hs.FaultFree.IsStalled)
	if hs.budget = budget; hs.Subject.Installing || hs.Count == 0 || len(creations) == 0 {
		return
	}
	c := &hs.Campaign
	c.Seed, c.Waivers, c.Module = hs.Loader.Runner.Seed, hs.Subject.Project.Ignore, hs.Subject.Module()
	hs.FaultFree.histories = map[*discover.Sample]*generate.SampleSearch{}
	corpus := values.Collect(hs.Subject.Operator)
	catalogue := &supply.Catalogue{Operator: hs.Subject.Operator, Corpus: corpus, Code: hs.Subject.Code}
	var kinds []string
	for _, sc := range creations {
		k := &SampleHistories{all: hs, creation: sc}
		k.Subject = c.Add(sc.Subject(corpus), k)
		k.Subject.UseOf, k.Subject.Surroundings = k.useOf, catalogue.Around(sc.Sample, &k.Subject.Target)
		for _, other := range corpus.Samples(sc.Sample, maxOtherSamples) {
			k.Subject.Samples = append(k.Subject.Samples, sc.ChangesTo(&other))
		}
		hs.Samples, hs.FaultFree.histories[sc.Sample] = append(hs.Samples, k), k.Subject
		if sc.Sample.Mode == nil || !slices.Contains(kinds, k.Subject.Kind()) {
			kinds = append(kinds, k.Subject.Kind())
		}
	}
	hs.Triage.Findings.Waived = c.Waived
	hs.Log.Notify(render.Searching, "histories without faults for "+strings.Join(kinds, ", "))
}

// Limit returns the number of histories per kind.
func (hs *Histories) Limit() int {
	if hs.Count != HistoriesByBudget {
		return hs.Count
	}
	return historiesPerSchedule * hs.budget
}

// Budgets yields the budgets of the rounds of a search with the budget full. The first is that of a quick search. The
// later ones double, and do not depend on full, so a longer search continues a shorter one.
func Budgets(full int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for budget := QuickBudget; yield(min(budget, full)) && budget < full; {
			budget = max(2*budget, DefaultBudget)
		}
	}
}

// budgetReaching returns a budget with which a search runs all histories that a sample has had so far. It leaves room
// for those that have an earlier claim on the budget, but have not run yet.
func (k *SampleHistories) budgetReaching() (enough int) {
	if hs := k.all; hs.Count != HistoriesByBudget {
		return max((hs.Count+historiesPerSchedule-1)/historiesPerSchedule, 1)
	}
	for enough = range Budgets(k.all.budget) {
		if enough*historiesPerSchedule >= k.Subject.Spent()+CommonHistories/3 {
			break
		}
	}
	return enough
}

// Of returns the histories of a scenario's sample, or nil.
func (hs *Histories) Of(sc *history.Scenario) *SampleHistories {
	if i := slices.IndexFunc(hs.Samples, func(k *SampleHistories) bool { return k.creation.Sample == sc.Sample }); i >= 0 {
		return hs.Samples[i]
	}
	return nil
}

// scenario returns a scenario with a new name for a history.
func (k *SampleHistories) scenario(h action.History) *history.Scenario {
	sc := k.creation.With(h)
	sc.Name = k.all.Names.New(sc.Prefix(), sc.Script())
	return sc
}

// Report says for each kind what its histories exercised.
func (hs *Histories) Report() {
	if hs.Settings.Layout.Verbose {
		noteMasked(hs.Log, "the oracles", oracle.MaskedIn(hs.Loader.References()))
	}
	for _, k := range hs.Samples {
		line, details := k.Subject.Summary()
		if mode := k.creation.Sample.Mode; mode != nil {
			line = "with " + mode.String() + ", " + line
		}
		hs.Log.Notify(render.Histories, line, details...)
		for _, remark := range k.Subject.Tally.Remarks() {
			hs.Log.Notify(render.Remark, remark)
		}
	}
}
