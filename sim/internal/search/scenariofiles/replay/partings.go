package replay

import (
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/finding/contrast"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// A partingFinder tells the failing runs of each scenario where they part from a passing one. It keeps the traces of a
// scenario only until its last run has ended. It is safe for concurrent use.
type partingFinder struct {
	mu      sync.Mutex
	planned map[*run.LoadedScenario]int
	ended   map[*run.LoadedScenario][]endedRun
}

// An endedRun is a run with its report, and its position in the plan.
type endedRun struct {
	position int
	result   *run.Result
	report   *page.Run
}

func newPartingFinder(cases []scenariofiles.PlannedRun) *partingFinder {
	f := &partingFinder{planned: map[*run.LoadedScenario]int{}, ended: map[*run.LoadedScenario][]endedRun{}}
	for _, c := range cases {
		f.planned[c.Scenario]++
	}
	return f
}

// add takes a run of a scenario. After the last one, it completes the reports of that scenario.
func (f *partingFinder) add(sc *run.LoadedScenario, r endedRun) {
	all := f.collect(sc, r)
	slices.SortFunc(all, func(a, b endedRun) int { return a.position - b.position })
	var results []*run.Result
	for _, ended := range all {
		results = append(results, ended.result)
	}
	for i, p := range contrast.Partings(results, conditionsOf(sc)) {
		all[i].report.Parting = p
	}
}

// collect returns all runs of a scenario if r is the last one, and otherwise nil.
func (f *partingFinder) collect(sc *run.LoadedScenario, r endedRun) []endedRun {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ended[sc] = append(f.ended[sc], r)
	all := f.ended[sc]
	if len(all) < f.planned[sc] {
		return nil
	}
	delete(f.ended, sc)
	return all
}

// addOwnParting completes the report of a command's only run. If that is a failing run of a built-in model, it compares
// it with the variants that the scenario expects to pass. Another patch set of a real program would need a build.
func (r *PlanRunner) addOwnParting(c *scenariofiles.PlannedRun, result *run.Result, report *page.Run) {
	if c.Runner != nil || !result.Red() {
		return
	}
	results := []*run.Result{result}
	for _, variant := range c.Scenario.Verdicts.Green {
		if variant != c.Variant {
			results = append(results, simulator.Run(r.T, result.Scenario, variant, c.Options(r.Seed)))
		}
	}
	report.Parting = contrast.Partings(results, conditionsOf(c.Scenario))[0]
}

// conditionsOf returns a function that looks up the expression of a scenario's check, or nil.
func conditionsOf(sc *run.LoadedScenario) func(name string) *expr.Program {
	return func(name string) *expr.Program {
		i := slices.IndexFunc(sc.Expect, func(c check.Check) bool { return c.Name == name })
		if i < 0 {
			return nil
		}
		return conditionOf(sc, &sc.Expect[i])
	}
}
