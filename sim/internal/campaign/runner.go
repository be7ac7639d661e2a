package campaign

import (
	"errors"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/explore/replay"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/store/shard"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// A Runner makes every run of the operator, except for the schedules that a search for faults plays.
type Runner struct {
	// T is needed only to create synctest bubbles.
	T       *testing.T
	Log     *notice.Log
	Scope   *stop.Scope
	Subject *prepare.Subject
	Scratch *workspace.Scratch
	// Reports says what the report files need from a run.
	Reports *replay.Reports
	// Seed is the first seed of each scenario, and Jobs the number of runs that may overlap.
	Seed uint64
	Jobs int
	// NeedsStacks makes the runs of scenarios and histories record call stacks. reproduce looks for requests from
	// the functions that a bug report names.
	NeedsStacks bool
	// Memory is nil unless the search is sharded, or is that of the base of diff.
	Memory *Memory
}

// A Loaded is a scenario whose file has been read and whose programs are built. The caller must close it.
type Loaded struct {
	Story *simrun.Story

	plan *plan.Plan
	// key identifies the scenario's files for the Memory, or is nil.
	key *shard.Key
}

// Close releases the scenario's programs.
func (l *Loaded) Close() { l.plan.Close() }

// Plan returns the scenario's only case, and its source trees.
func (l *Loaded) Plan() *plan.Plan { return l.plan }

// missingCRDs returns an empty list for the CRDs that one run of the scenario lacks.
func (l *Loaded) missingCRDs() *prepare.MissingCRDs {
	return &prepare.MissingCRDs{Source: &l.plan.Cases[0]}
}

// A Case describes one run. The scenario holds the history, and the schedule if there is one.
type Case struct {
	Scenario *Loaded
	Seed     uint64
	Latency  engine.Latency
	// Extra is how much longer than the scenario the run lasts.
	Extra time.Duration
	// Limits bound the run; a zero field means the engine's limit.
	Limits engine.Limits

	// Confirm repeats a failing run in a fresh process, and calls it nondeterministic if the two runs differ.
	Confirm bool
	// Recall takes the result from the Memory, or adds it there.
	Recall bool
	// References caches the reference runs of the oracles. It may be nil.
	References *oracle.References

	// Stacks records the call stack of each request, and Grants the permissions that the requests use.
	Stacks, Grants bool
	// ForReports records what the report files show.
	ForReports bool
	// Missing, if set, collects the CRDs that the run lacks.
	Missing *prepare.MissingCRDs
}

// Run runs a case. Several goroutines may call it at once.
func (rn *Runner) Run(c Case) *simrun.Result {
	o := rn.options(c)
	if c.Recall && c.Scenario.key != nil {
		return rn.recall(c, o)
	}
	return rn.simulate(c, o)
}

func (rn *Runner) options(c Case) sim.Options {
	o := c.Scenario.plan.Cases[0].Options(c.Seed)
	if c.ForReports {
		o = rn.Reports.Options(o)
	}
	o.Latency, o.Bound, o.Limits, o.References = c.Latency, c.Extra, c.Limits, c.References
	o.Exchanges, o.Grants = o.Exchanges || c.Stacks, c.Grants
	if c.Missing != nil {
		o.Definition = c.Missing.Definition
	}
	return o
}

func (rn *Runner) simulate(c Case, o sim.Options) *simrun.Result {
	run := sim.Run
	if c.Confirm {
		run = sim.Judge
	}
	return run(rn.T, c.Scenario.Story, c.Scenario.plan.Cases[0].Variant, o)
}

// healingOf finds out how long the failure of a check lasts, by running a case again with more time and a restart.
func (rn *Runner) healingOf(c Case, check string) healing.Healing {
	if !healing.Applies(c.Scenario.Story, check) {
		return healing.Healing{}
	}
	c.Confirm = false
	o := rn.options(c)
	o.Exchanges = false
	return healing.Of(func(a simrun.Aftermath) *simrun.Result {
		o.Aftermath = a
		return rn.simulate(c, o)
	}, check)
}

// LoadFile loads the scenario at path. Its files may be replaced as soon as LoadFile returns.
func (rn *Runner) LoadFile(selection plan.Selection, path string) (*Loaded, error) {
	p, err := selection.Plan([]string{path})
	if err != nil {
		return nil, err
	}
	l := &Loaded{Story: p.Cases[0].Scenario, plan: p}
	if rn.Memory != nil {
		if key, err := rn.Scratch.Key(l.Story.Pos.File); err == nil { // a run without a key is simply made
			l.key = &key
		}
	}
	return l, nil
}

// A loading is the outcome of loading a generated scenario. At most one field is set.
type loading struct {
	scenario *Loaded
	// invalid says why the scenario cannot run.
	invalid error
	// retry reports that a companion does not compile, and has been dropped.
	retry bool
}

// Load writes and loads a generated scenario. If the scenario cannot run, Load says why and returns nil. retry
// reports that the reason was a companion which does not compile, and which has been dropped.
func (rn *Runner) Load(sc *workload.Scenario) (_ *Loaded, retry bool, _ error) {
	l, err := rn.load(sc)
	if l.invalid != nil {
		rn.Subject.Skip(sc, l.invalid.Error())
	}
	return l.scenario, l.retry, err
}

func (rn *Runner) load(sc *workload.Scenario) (loading, error) {
	if stop.Aborted(rn.Scope.Context()) {
		return loading{}, nil
	}
	path, err := rn.Scratch.WriteScenario(sc)
	if err != nil {
		return loading{}, err
	}
	l, err := rn.LoadFile(rn.Scratch.Selection(), path)
	build, isBuild := errors.AsType[*tree.BuildError](err)
	switch {
	case err == nil:
		return loading{scenario: l}, nil
	case rn.Scope.Interrupted(): // the signal has killed the build
		return loading{}, nil
	case isBuild && rn.Subject.Operator.RemoveCompanion(build.Tree):
		rn.Log.Notifyf(notice.Skipped, "%s, which does not compile: %v", build.Tree, err)
		return loading{retry: true}, nil
	case isBuild || diskcache.IsFull(err): // every other scenario would fail the same way
		return loading{}, err
	}
	return loading{invalid: err}, nil
}

// loadCurrent loads a scenario with the subject's current inputs, and without the companions that do not compile. It
// does not skip an invalid scenario, because preparation may find a valid one for the same sample.
func (rn *Runner) loadCurrent(sc *workload.Scenario) (loading, error) {
	for {
		if err := rn.WriteInputs(); err != nil {
			return loading{}, err
		}
		if l, err := rn.load(sc); !l.retry {
			return l, err
		}
	}
}

// Build builds the operator and its companions, by loading the first sample that can run.
func (rn *Runner) Build() error {
	for _, sc := range rn.Subject.Creations() {
		l, err := rn.loadCurrent(sc)
		if l.scenario != nil {
			l.scenario.Close()
		}
		if l.scenario != nil || err != nil {
			return err
		}
	}
	return nil
}

// RunFile loads the scenario at path, and runs it as c says.
func (rn *Runner) RunFile(selection plan.Selection, path string, c Case) (_ *simrun.Result, err error) {
	if c.Scenario, err = rn.LoadFile(selection, path); err != nil {
		return nil, err
	}
	defer c.Scenario.Close()
	return rn.Run(c), nil
}

// runQuietly runs a generated scenario as c says. It returns nil, without a notice, if the scenario does not load.
func (rn *Runner) runQuietly(sc *workload.Scenario, c Case) *simrun.Result {
	path, err := rn.Scratch.WriteScenario(sc)
	if err != nil {
		return nil
	}
	r, _ := rn.RunFile(rn.Scratch.Selection(), path, c)
	return r
}

// runGenerated runs a generated scenario as c says. The result is nil if the scenario cannot run.
func (rn *Runner) runGenerated(sc *workload.Scenario, c Case) (_ *simrun.Result, err error) {
	if c.Scenario, _, err = rn.Load(sc); c.Scenario == nil {
		return nil, err
	}
	defer c.Scenario.Close()
	return rn.Run(c), nil
}

// RunAdapted runs a scenario that may have been generated for another revision of the operator. It returns nil if
// the CRDs of this revision reject the scenario's objects.
func (rn *Runner) RunAdapted(sc *workload.Scenario, seed uint64) *simrun.Result {
	return rn.runQuietly(rn.Subject.Adapt(sc), Case{Seed: seed, Recall: true})
}

// WriteInputs implements prepare.Runner.
func (rn *Runner) WriteInputs() error { return rn.Scratch.WriteInputs() }

// Inspect implements prepare.Runner.
func (rn *Runner) Inspect(sc *workload.Scenario) (*simrun.Result, error) {
	return rn.runGenerated(sc, Case{Seed: 1, Limits: engine.Limits{Steps: prepare.MaxProbeSteps}, Stacks: true})
}

// Trial implements prepare.Runner.
func (rn *Runner) Trial(sc *workload.Scenario) *simrun.Result {
	if rn.WriteInputs() != nil {
		return nil
	}
	r := rn.runQuietly(sc, Case{Seed: 1, Limits: engine.Limits{Steps: prepare.MaxProbeSteps}})
	if r == nil || r.Status != simrun.Judged {
		return nil
	}
	return r
}

// forFinding returns the case whose run has all that a finding shows.
func (rn *Runner) forFinding(l *Loaded) Case {
	return Case{Scenario: l, Seed: rn.Seed, Confirm: true, Stacks: true, ForReports: true}
}

// runDetailed runs a scenario without faults and with call stacks. The result is nil if the scenario cannot run or is
// inconclusive. If the scenario has only one check and that check fails, heals says how long the failure lasts.
func (rn *Runner) runDetailed(sc *workload.Scenario) (r *simrun.Result, heals healing.Healing) {
	copied := *sc
	if sc.Checks.Only == "" {
		copied.Name += "-detailed" // a search may be reading the scenario's own file
	}
	l, _, _ := rn.Load(&copied) // the scenario has run before, so only a signal keeps it from running
	if l == nil {
		return nil, heals
	}
	defer l.Close()
	c := rn.forFinding(l)
	r = rn.Run(c)
	if r.Status != simrun.Judged {
		return nil, heals
	}
	if histories.FailedCheck(r, sc.Checks.Only) != nil {
		heals = rn.healingOf(c, sc.Checks.Only)
	}
	return r, heals
}
