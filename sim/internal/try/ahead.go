package try

import (
	"fmt"
	"iter"
	"os"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/ahead"
	"github.com/vmreplay/vmreplay/sim/internal/histories"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/shard"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// maxAhead bounds how many histories are announced at a time. Each is loaded on the session's
// goroutine, and shrinking discards those after the first that it accepts.
const maxAhead = 16

// A historyRun is the run of one history, which may have been started before it was needed.
type historyRun struct {
	*ahead.Job
	of      *kindHistories
	history workload.History
	inputs  runInputs

	// These are valid once the job is done.
	result  *sim.Result
	missing missingCRDs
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
func (k *kindHistories) Expect(upcoming iter.Seq[workload.History]) {
	if k.searcher.Jobs < 2 {
		return
	}
	a, limit := &k.ahead, min(k.searcher.Jobs+1, maxAhead)
	var jobs []*ahead.Job
	for h := range upcoming {
		run := a.take(k, h)
		if run == nil {
			run, _ = k.planHistory(k.historyScenario(h)) // Run meets the same error
		}
		if run == nil || k.interrupted() {
			break
		}
		if a.runs, jobs = append(a.runs, run), append(jobs, run.Job); len(jobs) == limit {
			break
		}
	}
	a.runs = slices.Delete(a.runs, 0, max(0, len(a.runs)-3*limit))
	a.workers.Queue(k.searcher.Jobs, jobs)
}

// stop waits for the runs in progress, and starts no others.
func (a *aheadState) stop() { a.workers.Stop() }

// take removes and returns the run of a history that was announced, or nil.
func (a *aheadState) take(k *kindHistories, h workload.History) *historyRun {
	i := slices.IndexFunc(a.runs, func(r *historyRun) bool { return r.of == k && reflect.DeepEqual(r.history, h) })
	if i < 0 {
		return nil
	}
	run := a.runs[i]
	a.runs = slices.Delete(a.runs, i, i+1)
	return run
}

// historyScenario returns the scenario in which a history runs without faults.
func (k *kindHistories) historyScenario(h workload.History) *workload.Scenario {
	sc := k.plain.With(h)
	sc.Name, sc.Checks.Oracles = sc.Prefix()+"-history", h.Interval == 0
	return sc
}

// runHistory runs the scenario of a history, or waits for the run that was started with the same inputs. It
// returns nil if the scenario does not load.
func (k *kindHistories) runHistory(sc *workload.Scenario) (run *historyRun, err error) {
	if run = k.ahead.take(k, sc.History); run != nil {
		path, err := k.writeScenario(sc)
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
	if run != nil {
		run.Finish()
	}
	return run, err
}

func (k *kindHistories) inputsOf(sc *workload.Scenario, path string) (runInputs, error) {
	files, err := k.keyOfInputs()
	if err != nil {
		return runInputs{}, err
	}
	scenario, err := os.ReadFile(path)
	var allowed []string
	if rbac := k.operator.RBAC; rbac != nil {
		allowed = rbac.Allow
	}
	return runInputs{shard.KeyOf(files[:], fmt.Append(nil, allowed)), shard.KeyOf(scenario), k.expectedSteps(&sc.History)}, err
}

// planHistory prepares the run of a history. The job reads nothing that the session changes.
func (k *kindHistories) planHistory(sc *workload.Scenario) (*historyRun, error) {
	path, err := k.writeScenario(sc)
	if err != nil {
		return nil, err
	}
	run := &historyRun{of: k, history: sc.History}
	if run.inputs, err = k.inputsOf(sc, path); err != nil {
		return nil, err
	}
	if run.inputs.cluster != k.ahead.cluster { // which reference runs are outdated would depend on the histories that ran ahead
		k.ahead.cluster, k.history.references = run.inputs.cluster, oracle.NewReferences()
	}
	selection := k.selection()
	p, err := selection.Plan([]string{path})
	if err != nil {
		return nil, nil //nolint:nilerr // the operator is built, so a generated value does not load, or a signal came
	}
	c := &p.Cases[0] // the plan needs no closing, because the session owns its tree
	o := c.Options(k.searcher.Seed)
	run.missing.source = c
	o.Definition, o.Grants, o.References = finder(&run.missing), k.UnusedPermissions, k.history.references
	o.Limits.Steps, o.Exchanges = run.inputs.steps, k.guide != nil && sc.Checks.Oracles
	recall := k.recalling(sim.Run, c)
	run.Job = ahead.NewJob(func() {
		run.result = recall(o)
		if o.Limits.Steps > 0 && len(run.result.Trace.Steps) >= o.Limits.Steps && !histories.Recreates(run.result) {
			o.Limits.Steps = 0
			run.result = recall(o)
		}
	})
	return run, nil
}

// findingCRD serializes the searches for CRDs in the operator's source.
var findingCRD sync.Mutex

// finder returns a sim.Options.Definition that concurrent runs may use.
func finder(missing *missingCRDs) func(schema.GroupResource) string {
	return func(kind schema.GroupResource) string {
		findingCRD.Lock()
		defer findingCRD.Unlock()
		return missing.find(kind)
	}
}
