package campaign

import (
	"fmt"
	"iter"
	"os"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/shard"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/util/ahead"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// maxAhead bounds how many histories are announced at a time. Each is loaded on the main
// goroutine, and shrinking discards those after the first that it accepts.
const maxAhead = 16

// A historyRun is the run of one history, which may have been started before it was needed.
type historyRun struct {
	*ahead.Job
	of      *SampleHistories
	history history.History
	inputs  runInputs

	// These are valid once the job is done.
	result  *simrun.Result
	missing *prepare.MissingCRDs
}

// runInputs identifies everything that the result of a history depends on.
type runInputs struct {
	cluster  shard.Key // the programs, CRDs, installation and permissions
	scenario shard.Key
	steps    int
}

// aheadState holds the histories that run before the campaign asks for them.
type aheadState struct {
	workers ahead.Workers
	runs    []*historyRun // the most recently announced last
	// cluster is the runInputs.cluster of the cached reference runs.
	cluster shard.Key
}

// Expect implements histories.Forecaster.
func (k *SampleHistories) Expect(upcoming iter.Seq[history.History]) {
	if k.all.Runner.Jobs < 2 {
		return
	}
	a, limit := &k.all.ahead, min(k.all.Runner.Jobs+1, maxAhead)
	var jobs []*ahead.Job
	for h := range upcoming {
		run := a.take(k, h)
		if run == nil {
			run, _ = k.planHistory(k.historyScenario(h)) // Run meets the same error
		}
		if run == nil || k.all.Scope.Interrupted() {
			break
		}
		a.runs, jobs = append(a.runs, run), append(jobs, run.Job)
		if len(jobs) == limit {
			break
		}
	}
	a.runs = slices.Delete(a.runs, 0, max(0, len(a.runs)-3*limit))
	a.workers.Queue(k.all.Runner.Jobs, jobs)
}

// take removes and returns the run of a history that was announced, or nil.
func (a *aheadState) take(k *SampleHistories, h history.History) *historyRun {
	i := slices.IndexFunc(a.runs, func(r *historyRun) bool { return r.of == k && reflect.DeepEqual(r.history, h) })
	if i < 0 {
		return nil
	}
	run := a.runs[i]
	a.runs = slices.Delete(a.runs, i, i+1)
	return run
}

// historyScenario returns the scenario in which a history runs without faults.
func (k *SampleHistories) historyScenario(h history.History) *workload.Scenario {
	sc := k.creation.With(h)
	sc.Name, sc.Checks.Oracles, sc.Checks.Only = sc.Prefix()+"-history", h.Interval == 0, h.Oracle
	return sc
}

// runHistory runs the scenario of a history, or waits for the run that was started with the same inputs. It
// returns nil if the scenario does not load.
func (k *SampleHistories) runHistory(sc *workload.Scenario) (run *historyRun, err error) {
	run = k.all.ahead.take(k, sc.History)
	if run != nil {
		path, err := k.all.Scratch.WriteScenario(sc)
		if err != nil {
			return nil, err
		}
		if inputs, err := k.inputsOf(sc, path); err != nil || inputs != run.inputs {
			run = nil
		}
	}
	if run == nil {
		run, err = k.planHistory(sc)
	}
	if run == nil {
		return nil, err
	}
	run.Finish()
	if k.all.Triage.Settings.Layout.Verbose {
		noteMasked(k.all.Log, "the oracles", oracle.MaskedIn(k.all.references))
	}
	return run, err
}

func (k *SampleHistories) inputsOf(sc *workload.Scenario, path string) (runInputs, error) {
	files, err := k.all.Scratch.Key()
	if err != nil {
		return runInputs{}, err
	}
	scenario, err := os.ReadFile(path)
	var allowed []string
	if rbac := k.all.Subject.Operator.RBAC; rbac != nil {
		allowed = rbac.Allow
	}
	return runInputs{shard.KeyOf(files[:], fmt.Append(nil, allowed)), shard.KeyOf(scenario), k.expectedSteps(&sc.History)}, err
}

// planHistory prepares the run of a history. The job reads nothing that the main goroutine changes.
func (k *SampleHistories) planHistory(sc *workload.Scenario) (*historyRun, error) {
	hs := k.all
	path, err := hs.Scratch.WriteScenario(sc)
	if err != nil {
		return nil, err
	}
	run := &historyRun{of: k, history: sc.History}
	if run.inputs, err = k.inputsOf(sc, path); err != nil {
		return nil, err
	}
	// Drop all reference runs when the cluster changes. Which of them are outdated would otherwise depend on the
	// histories that ran ahead.
	if run.inputs.cluster != hs.ahead.cluster {
		hs.ahead.cluster, hs.references = run.inputs.cluster, oracle.NewReferences()
	}
	l, err := hs.Runner.LoadFile(hs.Scratch.Selection(), path) // it needs no closing, because the Scratch owns the programs
	if err != nil {
		return nil, nil //nolint:nilerr // the operator is built, so a generated value does not load, or a signal came
	}
	run.missing = l.missingCRDs()
	c := Case{
		Scenario: l, Seed: hs.Runner.Seed, Limits: engine.Limits{Steps: run.inputs.steps, PerKey: sc.History.Limits.PerKey}, Recall: true, References: hs.references,
		Stacks: hs.Runner.NeedsStacks && sc.Checks.Oracles, Grants: hs.Permissions.ListUnused, Missing: run.missing,
	}
	run.Job = ahead.NewJob(func() {
		run.result = hs.Runner.Run(c)
		if c.Limits.Steps > 0 && run.history.Limits.Steps == 0 && len(run.result.Trace.Steps) >= c.Limits.Steps && !histories.Recreates(run.result) {
			c.Limits.Steps = 0 // the short run has not shown what is wrong
			run.result = hs.Runner.Run(c)
		}
	})
	return run, nil
}

// Stop waits for the histories that are running ahead, and starts no others.
func (hs *Histories) Stop() { hs.ahead.workers.Stop() }
