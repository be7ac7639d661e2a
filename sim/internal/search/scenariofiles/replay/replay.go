// Package replay runs planned cases and turns their results into reports.
package replay

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/backport"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

// A PlanRunner runs cases.
type PlanRunner struct {
	// T is needed only to create synctest bubbles.
	T    *testing.T
	Seed uint64
	// Repeat is how often each case runs; all runs must have the same hash.
	Repeat int
	// Jobs is how many cases run in parallel.
	Jobs    int
	Reports Reports
	// Strict makes a run with any warning fail.
	Strict bool
	// WholeProject reports that the cases cover all scenarios of the project. Only then is an entry of the project file
	// known to be unused.
	WholeProject bool
	// Inputs are the answers of the project that some run should use.
	Inputs []checklint.AnswerInput
	// Progress, if set, is called before n cases run. It returns functions to call after each
	// case and after the last.
	Progress func(n int) (step, done func())
}

// Run runs the cases and returns their results in the same order.
func (r *PlanRunner) Run(cases []scenariofiles.PlannedRun) []page.Run {
	return r.RunUntil(context.Background(), cases)
}

// RunUntil is like Run, but leaves out the cases that have not ended when ctx does.
func (r *PlanRunner) RunUntil(ctx context.Context, cases []scenariofiles.PlannedRun) []page.Run {
	runs := withholdVerdicts(r.runEach(ctx, cases))
	if !r.Strict {
		withholdFailures(runs)
	}
	return runs
}

// runEach is RunUntil for a caller that has its own expectations. A warning does not yet leave a run without a verdict.
func (r *PlanRunner) runEach(ctx context.Context, cases []scenariofiles.PlannedRun) []page.Run {
	return r.runGroups(slices.Collect(slices.Chunk(cases, 1)), func(group []scenariofiles.PlannedRun, deliver func(int, *similar.ScenarioReplay)) {
		if c := &group[0]; ctx.Err() == nil {
			deliver(0, r.evaluate(ctx, c, r.Reports.Options(c.Options(r.Seed))))
		}
	})
}

// A groupPlayer runs some cases, and delivers each result with the index of its case. A case that has not ended has the result nil.
type groupPlayer func(group []scenariofiles.PlannedRun, deliver func(int, *similar.ScenarioReplay))

// runGroups plays groups of cases in parallel, and returns their results in the order of the cases.
func (r *PlanRunner) runGroups(groups [][]scenariofiles.PlannedRun, play groupPlayer) (finished []page.Run) {
	total := 0
	var starts []int
	for _, group := range groups {
		starts = append(starts, total)
		total += len(group)
	}
	step, done := func() {}, func() {}
	if r.Progress != nil {
		step, done = r.Progress(total)
	}
	defer done()
	runs := make([]*page.Run, total)
	reviews := make([]checklint.Review, total)
	partings := newPartingFinder(slices.Concat(groups...))
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(max(r.Jobs, 1), len(groups)) {
		workers.Go(func() {
			for g := next.Add(1) - 1; g < int64(len(groups)); g = next.Add(1) - 1 {
				play(groups[g], func(inGroup int, result *similar.ScenarioReplay) {
					if i := starts[g] + inGroup; result != nil {
						c := &groups[g][inGroup]
						runs[i] = new(r.report(c, *result))
						partings.add(c.Scenario, endedRun{i, result.Run, runs[i]})
						if total == 1 {
							r.addOwnParting(c, result.Run, runs[i])
						}
						reviews[i] = Review(*result)
						reviews[i].AddInputs(r.Inputs, result.Run)
					}
					step()
				})
			}
		})
	}
	workers.Wait()
	r.addWarnings(runs, reviews)
	finished = make([]page.Run, 0, len(runs))
	for _, run := range runs {
		if run != nil {
			finished = append(finished, *run)
		}
	}
	return finished
}

// Replay runs one case as Run does, and returns the run itself. It returns nil if the run is abandoned.
func (r *PlanRunner) Replay(ctx context.Context, c *scenariofiles.PlannedRun) *similar.ScenarioReplay {
	return r.evaluate(ctx, c, c.Options(r.Seed))
}

// evaluate runs a case as often as Repeat says, and then similar schedules if a fault no longer applies.
// It returns nil if ctx ends first.
func (r *PlanRunner) evaluate(ctx context.Context, c *scenariofiles.PlannedRun, o simulator.Options) *similar.ScenarioReplay {
	result := simulator.Judge(r.T, c.Scenario, c.Variant, o)
	for i := 1; i < r.Repeat && result.Status == run.Judged; i++ {
		if ctx.Err() != nil {
			return nil
		}
		result = run.Confirm(result, simulator.Run(r.T, c.Scenario, c.Variant, o))
	}
	replayed := similar.Search(result, nil, func(similar *run.LoadedScenario) *run.Result {
		if ctx.Err() != nil {
			return &run.Result{Status: run.Aborted}
		}
		return simulator.Judge(r.T, similar, c.Variant, o)
	})
	if replayed.Run.Status == run.Aborted {
		return nil
	}
	return &replayed
}

func (r *PlanRunner) report(c *scenariofiles.PlannedRun, result similar.ScenarioReplay) page.Run {
	run := r.Reports.Replayed(result)
	run.Replay += c.Flags
	run.Cast = c.Cast
	run.Product = c.Product
	run.KnownBug = backport.Describe(run.Result, c.Known)
	return run
}
