package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/ahead"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// Conditions are the settings of a series of runs without faults.
type Conditions struct {
	latency engine.Latency
	Seeds   uint64
	// extra is how much longer than the scenario each run lasts.
	extra time.Duration
	// maxSteps bounds each run; 0 means the engine's limit.
	maxSteps int
	// reported makes a failing check a finding.
	reported bool
}

var (
	// normal are the conditions of a cluster without faults.
	normal = Conditions{Seeds: 3, reported: true}
	// Once is the first run under those conditions.
	Once = Conditions{Seeds: 1, reported: true}
)

// maxRepairs bounds how often the inputs of one series are extended. An operator that asks for
// something new in every run would otherwise never be searched.
const maxRepairs = 500

// A Series is the outcome of running a scenario without faults.
type Series struct {
	// Traces are the runs, one per seed. It is nil unless all passed.
	Traces []*engine.Trace
	// Last is the last run, or nil if the scenario could not run.
	Last *simrun.Result
}

// FaultFree runs scenarios without faults. It has the Repairer add what a run lacks, and passes the checks that
// still fail to Triage.
type FaultFree struct {
	Scope       *stop.Scope
	Subject     *prepare.Subject
	Guesses     *prepare.Guesses
	Stubs       *prepare.Stubs
	Permissions *prepare.Permissions
	Repairer    *prepare.Repairer
	Folders     *workspace.Folders
	Runner      *Runner
	Coverage    *Coverage
	Triage      *triage.Triage
	Health      Health

	// histories holds the generated histories of each sample. They need not report what a named scenario has shown.
	histories map[*discover.Sample]*histories.Subject
	// stuck holds, for each scenario whose reference run was examined, the finding that blames that run, or nil.
	stuck map[string]*triage.Group
	// inconclusive holds the scenarios that fail without proving a bug: their finding is doubtful, or the user's
	// actions cannot happen.
	inconclusive []*workload.Scenario
}

// Run runs a scenario under several seeds. Whenever a run shows that the operator lacks something that the Repairer
// can add, the series starts over.
func (ff *FaultFree) Run(sc *workload.Scenario, with Conditions) (Series, error) {
	for range maxRepairs {
		result, retry, err := ff.runSeries(sc, with)
		if err != nil || !retry {
			return result, err
		}
		if err := ff.Runner.WriteInputs(); err != nil || ff.Scope.Interrupted() {
			return Series{}, err
		}
	}
	ff.Subject.Skip(sc, fmt.Sprintf("the operator still asks for more after %d additions", maxRepairs))
	return Series{}, nil
}

// runSeries is one attempt of Run. retry reports that the inputs or the scenario's checks have changed.
func (ff *FaultFree) runSeries(sc *workload.Scenario, with Conditions) (result Series, retry bool, _ error) {
	l, retry, err := ff.Runner.Load(sc)
	if l == nil {
		return result, retry, err
	}
	defer l.Close()
	var traces []*engine.Trace
	cases, results := ff.casesOf(l, with), make([]*simrun.Result, with.Seeds)
	var jobs []*ahead.Job
	for i, c := range cases {
		jobs = append(jobs, ahead.NewJob(func() { results[i] = ff.Runner.Run(c) }))
	}
	for i, c := range cases {
		if i == 1 && ff.Runner.Jobs > 1 { // the first run is made alone, because it often shows that the inputs must change
			ahead.Together(ff.Runner.Jobs, jobs[1:])
		}
		jobs[i].Finish()
		r := results[i]
		if r.Status == simrun.Aborted {
			return Series{}, false, nil
		}
		if granted, err := ff.grantDenied(sc, c, r); granted || err != nil {
			return result, granted, err
		}
		result.Last = r
		if !sc.Generated && ff.Repairer.Repair(sc, r, c.Missing) {
			return result, true, nil
		}
		if with.reported {
			ff.Coverage.addRun(sc, r)
		}
		if with.reported && i == 0 {
			ff.assess(sc, c, r)
		}
		if r.Status == simrun.Judged && !r.Red() {
			ff.Subject.Started = true
			traces = append(traces, r.Trace)
			continue
		}
		if !with.reported || sc.Generated { // the oracles have passed a generated history
			return result, false, nil
		}
		retry, err := ff.confirm(sc, c, r)
		return result, retry, err
	}
	result.Traces = traces
	return result, false, nil
}

// casesOf returns the cases of a series, one for each seed.
func (ff *FaultFree) casesOf(l *Loaded, with Conditions) (all []Case) {
	for seed := range with.Seeds {
		all = append(all, Case{
			Scenario: l, Seed: ff.Runner.Seed + seed, Latency: with.latency, Extra: with.extra, Limits: engine.Limits{Steps: with.maxSteps},
			Confirm: with.reported, Recall: true, ForReports: true,
			Stacks: ff.Runner.NeedsStacks, Grants: ff.Permissions.ListUnused, Missing: l.missingCRDs(),
		})
	}
	return all
}

// confirm repeats the failing run r of a case with call stacks, and reports the failure. retry reports that the
// failing checks were removed from the scenario.
func (ff *FaultFree) confirm(sc *workload.Scenario, c Case, r *simrun.Result) (retry bool, _ error) {
	c.Recall = false
	if sc.Slow && ff.isOnlySlow(c, r) {
		return sc.SkipChecks(r.Failed()), nil
	}
	c.Stacks = true
	confirmed := ff.Runner.Run(c)
	if confirmed.Status == simrun.Aborted {
		ff.Triage.Findings.LeaveUnfinished(sc.Name, cmp.Or(strings.Join(r.Failed(), ", "), string(r.Status)))
		return false, nil
	}
	return ff.reportFailure(sc, c, confirmed)
}

// slowStart is how long an operator may take for its first reconciles when each request takes a second.
const slowStart = 10 * time.Minute

// isOnlySlow reports whether the run r of a case fails only because the operator is still creating its children, and
// passes when the operator gets more time.
func (ff *FaultFree) isOnlySlow(c Case, r *simrun.Result) bool {
	if r.Status != simrun.Judged || !slices.Equal(r.Failed(), []string{oracle.GrowthEnds}) {
		return false
	}
	c.Extra, c.Confirm = slowStart, false
	longer := ff.Runner.Run(c)
	return longer.Status == simrun.Judged && !longer.Red()
}

// grantDenied reports the first permission that the run r of a case lacked. It grants the permission in all
// later runs, so that the denial hides no other bug, and reports whether it did.
func (ff *FaultFree) grantDenied(sc *workload.Scenario, c Case, r *simrun.Result) (granted bool, _ error) {
	if ff.Subject.Operator.RBAC == nil {
		return false, nil
	}
	ff.Permissions.Observe(r)
	if prepare.FirstDenial(r) == nil {
		return false, nil
	}
	// A saved finding has to fail under the normal conditions.
	r = ff.Runner.Run(Case{Scenario: c.Scenario, Seed: c.Seed, Confirm: true, Stacks: true})
	d := prepare.FirstDenial(r)
	if d == nil || !ff.Permissions.Allow(d) {
		return false, nil
	}
	if ff.Permissions.Excuses(d) || ff.Folders.ReplacedByUser(sc.Name) {
		return true, nil
	}
	failed := r.Checks[slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.NoForbidden })]
	failed.Message = d.Text() // the other denials follow, one by one
	_, err := ff.Triage.Report(&triage.Violation{
		About: ff.Triage.NewReport(sc), Run: r, Check: &failed, Processes: []string{d.Process},
		Trigger: TriggerOf(sc), Notes: append(prepare.SampleNotes(sc.Sample), ff.Permissions.GrantedNote()),
	})
	return err == nil, err
}
