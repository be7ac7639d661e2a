package replay

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

// Patch sets share a run only if package tripwire can show that their programs would do the same. A scenario therefore
// runs again if:
//   - the sets differ in a constant, variable, type, signature or compiler directive, or in what a package imports;
//   - only one set has some init function, exported method, or function whose name the package already uses;
//   - the sets differ in a function that the initializer of a variable in its package refers to;
//   - the sets differ in an added, deleted, generated, vendored or embedded file, or in go.mod;
//   - the user passes --no-reuse or --plain-go, varies a tree that replaces a model with --real, or asks for an HTML or trace report.
//
// The messages of a reused run have the line numbers of the set that ran.

// runPatchSets is Run for a plan whose variants are patch sets. It also returns how many results it has taken from the run
// of another set.
func (r *PlanRunner) runPatchSets(g *Gate, p *scenariofiles.Plan) (_ []page.Run, reused int) {
	groups := slices.Collect(p.ByScenario())
	if g.NoReuse || r.Reports.Files.NeedsRecords() { // a record has the line numbers of one patch set
		groups = slices.Collect(slices.Chunk(p.Cases, 1))
	}
	var made atomic.Int64
	runs := r.runGroups(groups, func(cases []scenariofiles.PlannedRun, deliver func(int, *similar.ScenarioReplay)) {
		shareRuns(cases, deliver, func(c scenariofiles.PlannedRun) (result *similar.ScenarioReplay, sameRuns []string) {
			made.Add(1)
			sameRuns = p.Subject.Observe(c.Scenario.Metadata.Name, c.Variant, func(observed *checkout.Subject) {
				g.Trees.SetRunners(&c, observed)
				result = r.evaluate(context.Background(), &c, r.Reports.Options(c.Options(r.Seed)))
			})
			return result, sameRuns
		})
	})
	return runs, len(p.Cases) - int(made.Load())
}

// An observedRun runs a case, and also returns the patch sets whose programs would have done the same.
type observedRun func(scenariofiles.PlannedRun) (result *similar.ScenarioReplay, sameRuns []string)

// shareRuns delivers a result for each case of one scenario. It begins with the last case, which has the most patches,
// because a run can stand only for sets with fewer patches.
func shareRuns(cases []scenariofiles.PlannedRun, deliver func(int, *similar.ScenarioReplay), observe observedRun) {
	isDone := make([]bool, len(cases))
	for i, c := range slices.Backward(cases) {
		if isDone[i] {
			continue
		}
		result, sameRuns := observe(c)
		deliver(i, result)
		if result == nil || !isReusable(result.Run) {
			continue
		}
		for j, other := range cases[:i] {
			if isDone[j] || !slices.Contains(sameRuns, other.Variant) || tellsApart(c.Scenario, c.Variant, other.Variant) {
				continue
			}
			shared := *result
			shared.Run = new(*result.Run)
			shared.Run.Variant = other.Variant
			deliver(j, &shared)
			isDone[j] = true
		}
	}
}

// isReusable reports whether a run has a verdict, and no stack trace, whose line numbers would be those of another patch set.
func isReusable(r *run.Result) bool {
	hasStack := slices.Contains(r.Failed(), check.NoPanic) || slices.Contains(r.Failed(), check.NoLeak)
	return r.Status == run.Judged && !hasStack
}

// tellsApart reports whether a scenario has a check or a fault for only one of two patch sets.
func tellsApart(sc *run.LoadedScenario, a, b string) bool {
	hasOnlyOne := func(sets []string) bool { return slices.Contains(sets, a) != slices.Contains(sets, b) }
	return slices.ContainsFunc(sc.Expect, func(c check.Check) bool { return hasOnlyOne(c.Variants) }) ||
		slices.ContainsFunc(sc.Schedule, func(f scenario.Fault) bool { return hasOnlyOne(f.Variants) })
}
