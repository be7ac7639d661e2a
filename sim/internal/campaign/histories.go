package campaign

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/workload/values"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// HistoriesByBudget is the value of Histories.Count that derives the number of histories from the budget.
const HistoriesByBudget = -1

const (
	// historiesPerSchedule is how many histories a kind gets for each schedule of the budget.
	historiesPerSchedule = 5
	// historiesPerSearch is the ratio of all histories to those that are also searched for faults.
	historiesPerSearch = 25
	// EarlyHistories is how many histories a kind gets before its creation and its first novel histories are searched.
	EarlyHistories = 30
	// maxOtherSamples is how many samples of a kind get histories besides the first.
	maxOtherSamples = 8
)

// Histories runs the generated histories of the samples without faults. Package histories decides which ones, and
// shrinks those that fail.
type Histories struct {
	Log         *notice.Log
	Scope       *stop.Scope
	Subject     *prepare.Subject
	Guesses     *prepare.Guesses
	Permissions *prepare.Permissions
	Repairer    *prepare.Repairer
	Scratch     *workspace.Scratch
	Runner      *Runner
	Coverage    *Coverage
	FaultFree   *FaultFree
	Triage      *triage.Triage
	// Observer may be nil.
	Observer Observer
	// Count is the user's number of histories per kind, or HistoriesByBudget.
	Count int

	Campaign histories.Campaign
	Samples  []*SampleHistories
	// Names holds the names that the scenarios of histories have been given.
	Names history.Names
	// Limit is the number of histories per kind in the current round.
	Limit int

	references *oracle.References
	// frozen reports that the first round has run its histories, so that no history may add a CRD any more.
	frozen bool
	ahead  aheadState
	fields fieldIndex
}

// An Observer sees the run of each generated history. diff, for example, compares the run with that of its base.
type Observer interface {
	Observe(*workload.Scenario, *simrun.Result)
}

// SampleHistories runs the histories of one sample. It implements histories.Host.
type SampleHistories struct {
	// Subject holds the queue of the sample's histories, and what they have shown.
	Subject *histories.Subject

	all *Histories
	// creation is the scenario that only creates the sample, and creationSteps the length of its run.
	creation      *workload.Scenario
	creationSteps int
	// provisional counts the provisional novel histories that this shard has searched for faults.
	provisional int
	// typical caches the result of typicalRun.
	typical *engine.Trace
}

// Plan prepares the histories of the samples whose creation passes the general checks. It runs the first history of
// each sample: the creation, followed by a restart.
func (hs *Histories) Plan(created Created) error {
	creations := slices.Concat(created.Passing, created.Duplicating)
	if hs.Subject.Installing || hs.Count == 0 || len(creations) == 0 || hs.Scope.Interrupted() {
		return nil
	}
	hs.Campaign.Seed, hs.Campaign.Waivers = hs.Runner.Seed, hs.Subject.Project.Ignore
	hs.references = oracle.NewReferences()
	hs.FaultFree.histories = map[*discover.Sample]*histories.Subject{}
	corpus := values.Collect(hs.Subject.Operator)
	var kinds []string
	for _, sc := range creations {
		k := &SampleHistories{all: hs, creation: sc}
		k.Subject = hs.Campaign.Add(sc.Subject(corpus), k)
		for _, other := range corpus.Samples(sc.Sample, maxOtherSamples) {
			k.Subject.Samples = append(k.Subject.Samples, sc.ChangesTo(&other))
		}
		hs.Samples, hs.FaultFree.histories[sc.Sample] = append(hs.Samples, k), k.Subject
		if sc.Sample.Mode == nil || !slices.Contains(kinds, k.Subject.Kind()) {
			kinds = append(kinds, k.Subject.Kind())
		}
	}
	hs.Log.Notify(notice.Searching, "histories without faults for "+strings.Join(kinds, ", "))
	return hs.Campaign.Run(hs.Scope.Context(), 1)
}

// LimitFor returns the number of histories per kind in a round with the given budget.
func (hs *Histories) LimitFor(budget int) int {
	if hs.Count != HistoriesByBudget {
		return hs.Count
	}
	return historiesPerSchedule * budget
}

// Run runs the histories that a round with the given budget adds.
func (hs *Histories) Run(budget int) error {
	return hs.RunBreadth(hs.LimitFor(budget), budget)
}

// RunBreadth is like Run, but stops when each kind has had n histories, and each of its fields has been changed.
func (hs *Histories) RunBreadth(n, budget int) error {
	hs.Limit = hs.LimitFor(budget)
	err := hs.Campaign.RunBreadth(hs.Scope.Context(), min(n, hs.Limit), hs.Limit)
	hs.frozen, hs.Triage.Findings.Waived = n >= hs.Limit, hs.Campaign.Waived
	return err
}

// Of returns the histories of a scenario's sample, or nil.
func (hs *Histories) Of(sc *workload.Scenario) *SampleHistories {
	if i := slices.IndexFunc(hs.Samples, func(k *SampleHistories) bool { return k.creation.Sample == sc.Sample }); i >= 0 {
		return hs.Samples[i]
	}
	return nil
}

// scenario returns a scenario with a new name for a history.
func (k *SampleHistories) scenario(h history.History) *workload.Scenario {
	sc := k.creation.With(h)
	sc.Name = k.all.Names.New(sc.Prefix(), sc.Script())
	return sc
}

// Run implements histories.Host.
func (k *SampleHistories) Run(h history.History) (*simrun.Result, error) {
	sc := k.historyScenario(h)
	for range maxRepairs {
		r, again, err := k.runOnce(sc)
		if !again && r != nil && k.all.Observer != nil && !histories.IsCutShort(h, r) {
			k.all.Observer.Observe(sc, r)
		}
		if !again || err != nil {
			return r, err
		}
	}
	return nil, nil
}

// runOnce runs a history. again reports that it lacked a CRD or a permission, which later runs get.
func (k *SampleHistories) runOnce(sc *workload.Scenario) (r *simrun.Result, again bool, _ error) {
	run, err := k.runHistory(sc)
	if run == nil {
		return nil, false, err
	}
	r = run.result
	k.creationSteps = cmp.Or(k.creationSteps, len(r.Trace.Steps))
	if r.Status != simrun.Judged {
		k.all.Triage.Inconclusive(k.all.Triage.NewReport(k.scenario(sc.History)), r)
		return r, false, nil
	}
	k.all.Coverage.AddBlocks(r.Blocks)
	k.all.Permissions.Observe(r)
	if d := prepare.FirstDenial(r); d != nil && k.all.Permissions.Excuses(d) && k.all.Permissions.Allow(d) {
		return r, true, nil
	}
	if !k.all.frozen && k.all.Repairer.AddCRDs(r, run.missing) {
		return r, true, k.all.Scratch.WriteInputs()
	}
	return r, false, nil
}

// expectedSteps returns a number of steps that a history exceeds only if something is wrong, or 0 for no limit. An
// operator that recreates a child during a deletion, for example, shows that long before the engine's own limit.
func (k *SampleHistories) expectedSteps(h *history.History) int {
	if h.Limits.Steps > 0 {
		return h.Limits.Steps
	}
	if k.creationSteps == 0 || !slices.ContainsFunc(h.Steps, func(step history.Step) bool { _, is := step.Action.(history.Delete); return is }) {
		return 0
	}
	if len(h.Steps) == 1 && h.Steps[0].Action == (history.Delete{Propagation: metav1.DeletePropagationForeground}) { // most operators loop here
		return 500 + 2*k.creationSteps
	}
	return 1000 + 5*k.creationSteps*(len(h.Steps)+1)
}

// Report says for each kind what its histories exercised.
func (hs *Histories) Report() {
	for _, k := range hs.Samples {
		line, details := k.Subject.Summary()
		if mode := k.creation.Sample.Mode; mode != nil {
			line = "with " + mode.String() + ", " + line
		}
		hs.Log.Notify(notice.Histories, line, details...)
		for _, remark := range k.Subject.Tally.Remarks(k.Subject.Kind()) {
			hs.Log.Notify(notice.Remark, remark)
		}
	}
}
