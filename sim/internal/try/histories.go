package try

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/healing"
	"github.com/vmreplay/vmreplay/sim/internal/histories"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/values"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world"
	"github.com/vmreplay/vmreplay/sim/search"
)

// HistoriesByBudget is the value of Search.Histories that derives the number of histories from the budget.
const HistoriesByBudget = -1

const (
	// historiesPerSchedule is how many histories a kind gets for each schedule of the budget.
	historiesPerSchedule = 5
	// historiesPerLead is the ratio of all histories to those that are also searched for faults.
	historiesPerLead = 25
	// earlyHistories is how many histories a kind gets before its creation and its first leads are searched for faults.
	earlyHistories = 30
	// maxOtherSamples is how many samples of a kind get histories besides the first.
	maxOtherSamples = 8
)

// historyState is what a session keeps for its generated histories.
type historyState struct {
	campaign   histories.Campaign
	kinds      []*kindHistories
	names      workload.Names
	references *oracle.References
	// duplicating are the plain scenarios that fail only their learned bounds, which histories do not have.
	duplicating []*workload.Scenario
	// limit is the number of histories per kind in the current round.
	limit int
	// frozen reports that the first round has run its histories, so that no history may add a CRD any more.
	frozen bool
	reuse  reuseState
	// previewed are the scenarios that have had only the batches of their quick search.
	previewed []*workload.Scenario
}

// kindHistories runs the histories of one sample. It implements histories.Host.
type kindHistories struct {
	*session
	*histories.Subject
	// plain is the scenario that only creates the sample.
	plain      *workload.Scenario
	plainSteps int           // the length of its run
	leads      int           // how many histories were searched for faults
	guesses    int           // see searchGuesses
	typical    *engine.Trace // see typicalRun
}

// planHistories prepares the histories of the samples whose plain scenarios pass the general checks, and
// runs the first of each: the creation, followed by a restart.
func (s *session) planHistories(plain []*workload.Scenario) error {
	plain = slices.Concat(plain, s.history.duplicating)
	if s.installing || s.Search.Histories == 0 || len(plain) == 0 || s.interrupted() {
		return nil
	}
	h := &s.history
	h.campaign.Seed, h.campaign.Waivers = s.searcher.Seed, s.project.Ignore
	h.references = oracle.NewReferences()
	corpus := values.Collect(s.operator)
	var kinds []string
	for _, sc := range plain {
		k := &kindHistories{session: s, plain: sc}
		k.Subject = h.campaign.Add(sc.Subject(corpus), k)
		for _, other := range corpus.Samples(sc.Sample, maxOtherSamples) {
			k.Subject.Samples = append(k.Subject.Samples, sc.ChangesTo(&other))
		}
		if h.kinds = append(h.kinds, k); sc.Sample.Mode == nil || !slices.Contains(kinds, k.Kind()) {
			kinds = append(kinds, k.Kind())
		}
	}
	s.notify(Searching, "histories without faults for "+strings.Join(kinds, ", "))
	return h.campaign.Run(s.ctx, 1)
}

// historyLimit returns the number of histories per kind in a round with the given budget.
func (s *session) historyLimit(budget int) int {
	if s.Search.Histories != HistoriesByBudget {
		return s.Search.Histories
	}
	return historiesPerSchedule * budget
}

// runHistories runs the histories that a round with the given budget adds.
func (s *session) runHistories(budget int) error {
	return s.runHistoriesUpTo(s.historyLimit(budget), budget)
}

// runHistoriesUpTo is like runHistories, but stops when each kind has had n histories.
func (s *session) runHistoriesUpTo(n, budget int) error {
	h := &s.history
	h.limit = s.historyLimit(budget)
	err := h.campaign.Run(s.ctx, min(n, h.limit))
	h.frozen, s.findings.waived = n >= h.limit, h.campaign.Waived
	return err
}

// historiesOf returns the histories of a scenario's sample, or nil.
func (s *session) historiesOf(sc *workload.Scenario) *kindHistories {
	if i := slices.IndexFunc(s.history.kinds, func(k *kindHistories) bool { return k.plain.Sample == sc.Sample }); i >= 0 {
		return s.history.kinds[i]
	}
	return nil
}

// searchLeads searches the histories that reached new code for faults, until each kind has had limit of
// them or the round's share. The kinds take turns.
func (s *session) searchLeads(limit int) error {
	limit = min(limit, s.history.limit/historiesPerLead)
	for turn := range limit {
		for _, k := range s.history.kinds {
			if k.leads > turn || s.interrupted() {
				continue
			}
			k.leads++
			if k.leavesLead() {
				continue
			}
			if err := k.searchLead(k.NextLead); err != nil {
				return err
			}
		}
	}
	return s.searchGuesses(limit)
}

// searchLead searches the history that next returns, if any.
func (k *kindHistories) searchLead(next func(context.Context) (workload.History, time.Duration, bool, error)) error {
	h, from, ok, err := next(k.ctx)
	if !ok {
		return err
	}
	sc := k.scenario(h)
	sc.SearchFrom = from
	if ok, err := k.learn(sc); !ok || err != nil {
		return err
	}
	if k.focus.misses[sc] {
		return k.searchLead(next)
	}
	if k.isShard() {
		k.shards.division.leads[sc.Name] = true
	}
	relaxAfterDeletedReference(sc)
	for _, kind := range k.Wrong() {
		sc.Checks.FinalState = oracle.WithoutWaived(sc.Checks.FinalState, []oracle.Waiver{{Kind: kind}})
	}
	return k.searchGenerated(min(k.budget, quickBudget), sc)
}

// relaxAfterDeletedReference drops the final state of a scenario if that depends on timing.
func relaxAfterDeletedReference(sc *workload.Scenario) {
	if endDependsOnTiming(sc.History) {
		sc.Checks.FinalState = nil
	}
}

// scenario returns a scenario with a new name for a history.
func (k *kindHistories) scenario(h workload.History) *workload.Scenario {
	sc := k.plain.With(h)
	sc.Name = k.history.names.New(sc.Prefix(), sc.Script())
	return sc
}

// Run implements histories.Host.
func (k *kindHistories) Run(h workload.History) (*sim.Result, error) {
	sc := k.historyScenario(h)
	for range maxRepairs {
		r, again, err := k.runOnce(sc)
		if !again && r != nil && k.observe != nil {
			k.observe(sc, r)
		}
		if !again || err != nil {
			return r, err
		}
	}
	return nil, nil
}

// runOnce runs a history. again reports that it lacked a CRD or a permission, which later runs get.
func (k *kindHistories) runOnce(sc *workload.Scenario) (r *sim.Result, again bool, _ error) {
	run, err := k.runHistory(sc)
	if run == nil {
		return nil, false, err
	}
	r = run.result
	k.plainSteps = cmp.Or(k.plainSteps, len(r.Trace.Steps))
	if r.Status != sim.Judged {
		k.inconclusive(k.newReport(k.scenario(sc.History)), r)
		return r, false, nil
	}
	k.coverBlocks(r.Blocks)
	k.observeRBAC(r)
	if d := firstDenial(r); d != nil && len(d.GrantedIn) > 0 && k.allow(d) {
		return r, true, nil
	}
	if !k.history.frozen && k.addCRDs(r, &run.missing) {
		return r, true, k.writeInputs()
	}
	return r, false, nil
}

// expectedSteps returns a number of steps that a history exceeds only if something is wrong, or 0. A run that
// is stopped there often shows what is wrong at a fraction of the cost.
func (k *kindHistories) expectedSteps(h *workload.History) int {
	if k.plainSteps == 0 || !slices.ContainsFunc(h.Steps, func(step workload.Step) bool { _, is := step.Action.(workload.Delete); return is }) {
		return 0
	}
	if len(h.Steps) == 1 && h.Steps[0].Action == (workload.Delete{Propagation: metav1.DeletePropagationForeground}) { // most operators loop here
		return 500 + 2*k.plainSteps
	}
	return 1000 + 5*k.plainSteps*(len(h.Steps)+1)
}

// Found implements histories.Host. It runs the failing history twice more, the second time in a fresh
// process, and records the finding.
func (k *kindHistories) Found(failure *histories.Failure) error {
	sc := k.scenario(failure.History)
	sc.Checks.Oracles, sc.Checks.Only = true, failure.Cause.Check
	p, _, err := k.planScenario(sc)
	if p == nil {
		if stop.Aborted(k.ctx) {
			k.findings.leaveUnfinished(sc.Name, failure.Cause.Check)
		}
		return err
	}
	defer p.Close()
	c, about := &p.Cases[0], k.newReport(sc)
	about.Budget = max((k.history.limit+historiesPerSchedule-1)/historiesPerSchedule, 1) // a baseline entry needs the budget that runs this history
	o := k.Search.Reports.Options(c.Options(k.searcher.Seed))
	o.Exchanges, o.References = true, k.history.references
	r := sim.Judge(k.Search.T, c.Scenario, c.Variant, o)
	if r.Status == world.Aborted {
		k.findings.leaveUnfinished(sc.Name, failure.Cause.Check)
		return nil
	}
	failed := histories.FailedCheck(r, failure.Cause.Check)
	if failed == nil {
		if r.Status == sim.Judged {
			r.Status, r.Detail = sim.Nondeterministic, "the check "+failure.Cause.Check+" failed in one run, and passes in the next"
		}
		k.inconclusive(about, r)
		return nil
	}
	if len(failure.History.Steps)+len(failure.History.Initial) == 0 {
		k.distrusted[sc.Sample] = true
	}
	f := faultFreeFinding(r, failed, sc.Sample.Process())
	if len(r.Violations) > 0 && !histories.Recreates(r) {
		diagnoseFailure(f, rootcause.Failure{Check: failed, Typical: k.typicalRun()})
	}
	f.Cause, f.Story, f.Notes = failure.Cause, triggerOf(sc), sampleNotes(sc.Sample)
	if identify(f, failure.ID); !failure.Evident {
		f.Notes = k.guessNotes(sc, r)
	}
	if d := firstDenial(r); d != nil && k.allow(d) {
		f.Message, f.Notes = d.Text(), append(f.Notes, k.grantedNote())
	}
	if !histories.Recreates(r) { // that is an event, not a state
		f.Healing = k.healingOf(c, o)(failed.Name)
	}
	if failed.Name == oracle.Repairs && f.Healing.Way == healing.AtRestart {
		f.Why = append([]string{"A restart restores it, so its events requeue nothing: a watch such as Owns is probably missing."}, f.Why...)
	}
	if err := k.collect(about, f, func(string) ([]byte, error) { return standalone(r, about.SavedName(f)) }, nil); err != nil {
		return err
	}
	k.findings.failedAsWritten(about, f, k.pageRuns(r))
	return nil
}

// typicalRun returns the run of the plain scenario with call stacks, or nil.
func (k *kindHistories) typicalRun() *engine.Trace {
	if k.typical == nil {
		if r, _ := k.runDetailed(k.plain); r != nil {
			k.typical = r.Trace
		}
	}
	return k.typical
}

// Repeated implements histories.Host.
func (k *kindHistories) Repeated(failure *histories.Failure) {
	if g := k.findings.withID(failure.ID); g != nil {
		g.addFields(failure.Fields...)
	}
}

// reportHistories says for each kind what its histories exercised.
func (s *session) reportHistories() {
	for _, k := range s.history.kinds {
		line, details := k.Summary()
		if mode := k.plain.Sample.Mode; mode != nil {
			line = "with " + mode.String() + ", " + line
		}
		s.notify(Histories, line, details...)
	}
	s.reportWaivers()
}

// windowsOf returns the part of a scenario that the search injects faults into, or nil for all of it.
func windowsOf(sc *workload.Scenario) []search.Window {
	if sc == nil || sc.SearchFrom == 0 {
		return nil
	}
	return []search.Window{{From: sc.SearchFrom}}
}
