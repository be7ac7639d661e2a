package campaign

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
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
	Last *run.Result
}

// FaultFree runs scenarios without faults. It has the Repairer add what a run lacks, and passes the checks that
// still fail to Triage.
type FaultFree struct {
	*Stages
	Health Health

	// histories holds the generated histories of each sample. They need not report what a named scenario has shown.
	histories map[*discover.Sample]*generate.SampleSearch
	// stuck holds, for each scenario whose reference run was examined, the finding that blames that run, or nil.
	stuck map[string]*finding.Group
	// inconclusive holds the scenarios that fail without proving a bug: their finding is doubtful, or the user's
	// actions cannot happen.
	inconclusive []*history.Scenario
}

// Run runs a scenario under several seeds. Whenever a run shows that the operator lacks something that the Repairer
// can add, the series starts over.
func (ff *FaultFree) Run(t *loop.T, sc *history.Scenario, with Conditions) (Series, error) {
	for range maxRepairs {
		result, retry, err := ff.runSeries(t, sc, with)
		if err != nil || !retry {
			return result, err
		}
		if err := ff.Loader.Scratch.WriteInputs(); err != nil || t.Stopped() {
			return Series{}, err
		}
	}
	ff.Subject.Skip(sc, fmt.Sprintf("the operator still asks for more after %d additions", maxRepairs))
	return Series{}, nil
}

// runSeries is one attempt of Run. retry reports that the inputs or the scenario's checks have changed.
func (ff *FaultFree) runSeries(t *loop.T, sc *history.Scenario, with Conditions) (result Series, retry bool, _ error) {
	var traces []*engine.Trace
	for c, r := range t.Each(ff.casesOf(sc, with)) {
		if r.Aborted() {
			retry, err := ff.Loader.Explain(sc, r.Err)
			return Series{}, retry, err
		}
		if ff.Permissions.Grant(t, ff.Loader.World(sc), c.Seed, r.Result) || !sc.Generated && ff.Repairer.Repair(sc, r) {
			return Series{}, true, nil
		}
		result.Last = r.Result
		inputs := c.World.Identify(nil)
		if with.reported {
			ff.Coverage.addRun(sc, r.Result)
		}
		if with.reported && len(traces) == 0 {
			ff.assess(t, sc, c, r.Result)
		}
		if r.Status == run.Judged && !r.Red() {
			ff.Subject.Started = true
			traces = append(traces, r.Trace)
			continue
		}
		if !with.reported || sc.Generated { // the oracles have passed a generated history
			return result, false, nil
		}
		var err error
		t.Analyse(func() {
			if retry = c.World.Identify(nil) != inputs; !retry { // another task may have added what the run lacked
				retry, err = ff.confirm(t, sc, c, r.Result)
			}
		})
		return result, retry, err
	}
	if len(traces) < int(with.Seeds) {
		return Series{}, false, nil
	}
	result.Traces = traces
	return result, false, nil
}

// casesOf yields the cases of a series, one for each seed.
func (ff *FaultFree) casesOf(sc *history.Scenario, with Conditions) iter.Seq[loop.Case] {
	return func(yield func(loop.Case) bool) {
		c := loop.Case{
			World: ff.Loader.World(sc), Latency: with.latency, Extra: with.extra, Limits: engine.Limits{Steps: with.maxSteps},
			Confirm: with.reported, ForReports: true, Stacks: ff.Loader.Runner.NeedsStacks,
		}
		for seed := range with.Seeds {
			if c.Seed = ff.Loader.Runner.Seed + seed; !yield(c) {
				return
			}
		}
	}
}

// confirm repeats the failing run r of a case with call stacks, and reports the failure. retry reports that the
// failing checks were removed from the scenario.
func (ff *FaultFree) confirm(t *loop.T, sc *history.Scenario, c loop.Case, r *run.Result) (retry bool, _ error) {
	loaded, err := ff.Loader.Load(sc) // all runs of the diagnosis need the same inputs
	if loaded == nil {
		return false, err
	}
	if c.World = loaded; sc.Slow && isOnlySlow(t, c, r) {
		return sc.SkipChecks(r.Failed()), nil
	}
	r, confirmed := triage.Confirm(t, c, r)
	v := loop.Violation{Case: c, About: ff.NewReport(sc), Run: r}
	if !confirmed {
		v.Omitted = finding.Confirmation
	}
	return ff.reportFailure(t, sc, v)
}

// slowStart is how long an operator may take for its first reconciles when each request takes a second.
const slowStart = 10 * time.Minute

// isOnlySlow reports whether the run r of a case fails only because the operator is still creating its children, and
// passes when the operator gets more time.
func isOnlySlow(t *loop.T, c loop.Case, r *run.Result) bool {
	if r.Status != run.Judged || !slices.Equal(r.Failed(), []string{oracle.GrowthEnds}) {
		return false
	}
	c.Extra, c.Confirm = slowStart, false
	longer := t.One(c)
	return longer.Status == run.Judged && !longer.Red()
}

// runDetailed runs a scenario without faults and with call stacks, and returns the case with its run. The run is nil if
// the scenario cannot run or is inconclusive.
func (ff *FaultFree) runDetailed(t *loop.T, sc *history.Scenario) (loop.Case, *run.Result) {
	copied := *sc
	if sc.Checks.Only == "" {
		copied.Name += "-detailed" // a search may be reading the scenario's own file
	}
	loaded, _ := ff.Loader.Load(&copied) // the scenario has run before, so only a signal keeps it from running
	if loaded == nil {
		return loop.Case{}, nil
	}
	c := loop.Case{World: loaded, Seed: ff.Loader.Runner.Seed}
	if r, confirmed := triage.Confirm(t, c, nil); confirmed && r.Status == run.Judged {
		return c, r
	}
	return c, nil
}
