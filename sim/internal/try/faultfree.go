package try

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/ahead"
	"github.com/vmreplay/vmreplay/sim/internal/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// conditions are the settings of a series of runs without faults.
type conditions struct {
	latency engine.Latency
	seeds   uint64
	// extra is how much longer than the scenario each run lasts.
	extra time.Duration
	// maxSteps bounds each run; 0 means the engine's limit.
	maxSteps int
	// reported makes a failing check a finding.
	reported bool
}

var (
	// normal are the conditions of a cluster without faults.
	normal = conditions{seeds: 3, reported: true}
	// once is the first run under those conditions.
	once = conditions{seeds: 1, reported: true}
	// probe is one short run that shows how far a sample gets.
	probe = conditions{seeds: 1, maxSteps: maxProbeSteps}
)

// maxRepairs bounds how often the inputs of one series are extended. An operator that asks for
// something new in every run would otherwise never be searched.
const maxRepairs = 500

// A series is the outcome of running a scenario without faults.
type series struct {
	// traces are the runs, one per seed. It is nil unless all passed.
	traces []*engine.Trace
	// last is the last run, or nil if the scenario could not run.
	last *sim.Result
}

// runFaultFree runs a scenario under several seeds. Whenever a run shows that the operator lacks
// something that can be supplied, it supplies that and starts over.
func (s *session) runFaultFree(sc *workload.Scenario, with conditions) (series, error) {
	for range maxRepairs {
		result, retry, err := s.runSeries(sc, with)
		if err != nil || !retry {
			return result, err
		}
		if err := s.writeInputs(); err != nil || s.interrupted() {
			return series{}, err
		}
	}
	s.skip(sc, fmt.Sprintf("the operator still asks for more after %d additions", maxRepairs))
	return series{}, nil
}

// runSeries is one attempt of runFaultFree. retry reports that the inputs have changed.
func (s *session) runSeries(sc *workload.Scenario, with conditions) (result series, retry bool, _ error) {
	p, retry, err := s.planScenario(sc)
	if p == nil {
		return result, retry, err
	}
	defer p.Close()
	c := &p.Cases[0]
	var traces []*engine.Trace
	runs := s.planSeeds(c, with)
	for seed, run := range runs {
		if seed == 1 { // the first run often shows that the inputs must change
			s.finishTogether(runs[1:])
		}
		run.Finish()
		r, o := run.result, run.options
		if r.Status == world.Aborted {
			return series{}, false, nil
		}
		if granted, err := s.grantDenied(sc, c, o.Seed, r); granted || err != nil {
			return result, granted, err
		}
		if result.last = r; !sc.Generated && s.repair(sc, r, &run.missing, with != probe) {
			return result, true, nil
		}
		if with.reported {
			s.cover(sc, r)
		}
		if r.Status == sim.Judged && !r.Red() {
			s.started = true
			traces = append(traces, r.Trace)
			continue
		}
		if !with.reported || sc.Generated { // the oracles have passed a generated history
			return result, false, nil
		}
		if sc.Slow && s.isOnlySlow(c, o, r) {
			return result, sc.SkipChecks(r.Failed()), nil
		}
		o.Exchanges = true // records the source lines of requests
		confirmed := sim.Judge(s.Search.T, c.Scenario, c.Variant, o)
		if confirmed.Status == world.Aborted {
			s.findings.leaveUnfinished(sc.Name, cmp.Or(strings.Join(r.Failed(), ", "), string(r.Status)))
			return result, false, nil
		}
		retry, err := s.faultFreeFailure(sc, confirmed, s.healingOf(c, o))
		return result, retry, err
	}
	result.traces = traces
	return result, false, nil
}

// A seedRun is one run of a series.
type seedRun struct {
	*ahead.Job
	options sim.Options
	result  *sim.Result
	missing missingCRDs
}

// planSeeds prepares the runs of a series.
func (s *session) planSeeds(c *plan.Case, with conditions) (all []*seedRun) {
	recall := s.recalling(sim.Judge, c)
	for seed := range with.seeds {
		run := &seedRun{options: s.Search.Reports.Options(c.Options(s.searcher.Seed + seed)), missing: missingCRDs{source: c}}
		o := &run.options
		o.Latency, o.Bound, o.Limits.Steps = with.latency, with.extra, with.maxSteps
		o.Definition, o.Grants = finder(&run.missing), s.UnusedPermissions
		o.Exchanges = o.Exchanges || s.guide != nil // it looks for requests from certain functions
		run.Job = ahead.NewJob(func() { run.result = recall(*o) })
		all = append(all, run)
	}
	return all
}

// finishTogether makes runs concurrently, if the session has several jobs.
func (s *session) finishTogether(runs []*seedRun) {
	if s.searcher.Jobs < 2 {
		return
	}
	var jobs []*ahead.Job
	for _, run := range runs {
		jobs = append(jobs, run.Job)
	}
	ahead.Together(s.searcher.Jobs, jobs)
}

// slowStart is how long an operator may take for its first reconciles when each request takes a second.
const slowStart = 10 * time.Minute

// isOnlySlow reports whether a run fails only because the operator is still creating its children, and
// passes when it gets more time.
func (s *session) isOnlySlow(c *plan.Case, o sim.Options, r *sim.Result) bool {
	if r.Status != sim.Judged || !slices.Equal(r.Failed(), []string{oracle.GrowthEnds}) {
		return false
	}
	o.Bound = slowStart
	longer := sim.Run(s.Search.T, c.Scenario, c.Variant, o)
	return longer.Status == sim.Judged && !longer.Red()
}

// planScenario builds the programs of a scenario. The plan is nil if the scenario cannot run.
// retry reports that a companion was dropped.
func (s *session) planScenario(sc *workload.Scenario) (p *plan.Plan, retry bool, _ error) {
	if stop.Aborted(s.ctx) {
		return nil, false, nil
	}
	path, err := s.writeScenario(sc)
	if err != nil {
		return nil, false, err
	}
	selection := s.selection()
	p, err = selection.Plan([]string{path})
	build, isBuild := errors.AsType[*tree.BuildError](err)
	switch {
	case err == nil:
		return p, false, nil
	case s.interrupted(): // the signal has killed the build
		return nil, false, nil
	case isBuild && s.operator.RemoveCompanion(build.Tree):
		s.notifyf(Skipped, "%s, which does not compile: %v", build.Tree, err)
		return nil, true, nil
	case isBuild || diskcache.IsFull(err): // every other scenario would fail the same way
		return nil, false, err
	}
	s.skip(sc, err.Error())
	return nil, false, nil
}

// skip reports why a scenario cannot run. If that is the sample's plain creation, it also marks the
// sample as skipped, because its other scenarios cannot run either.
func (s *session) skip(sc *workload.Scenario, why string) {
	if s.firstTime([2]string{sc.Name, why}) {
		s.notify(Skipped, sc.Name+": "+why)
	}
	s.skipped[sc.Sample] = s.skipped[sc.Sample] || sc.Plain()
}
