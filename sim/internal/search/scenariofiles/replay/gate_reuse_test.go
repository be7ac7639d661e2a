package replay

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

func TestWhichPatchSetsShareARun(t *testing.T) {
	sets := []string{"none", "only-a", "only-b", "all"}
	sameRuns := map[string][]string{"all": {"only-a"}, "only-b": {"none"}} // no run reaches the patch b
	for name, c := range map[string]struct {
		content scenario.Scenario
		result  run.Result
		// from names, for each of the sets, the set whose run it gets.
		from []string
	}{
		"an ordinary run":     {from: []string{"only-b", "all", "only-b", "all"}},
		"a check for one set": {content: scenario.Scenario{Expect: []check.Check{{Variants: []string{"none"}}}}, from: []string{"none", "all", "only-b", "all"}},
		"a fault for one set": {content: scenario.Scenario{Schedule: []scenario.Fault{{Variants: []string{"all"}}}}, from: []string{"only-b", "only-a", "only-b", "all"}},
		"a hung run":          {result: run.Result{Status: run.Hung}, from: sets},
		"a panic":             {result: run.Result{Checks: []check.Result{{Name: check.NoPanic}}}, from: sets},
	} {
		var cases []scenariofiles.PlannedRun
		for _, set := range sets {
			cases = append(cases, scenariofiles.PlannedRun{Scenario: &run.LoadedScenario{Scenario: &c.content}, Variant: set})
		}
		from := make([]string, len(sets))
		variants := make([]string, len(sets))
		deliver := func(i int, result *similar.ScenarioReplay) {
			from[i] += result.Run.Value
			variants[i] += result.Run.Variant
		}
		shareRuns(cases, deliver, func(planned scenariofiles.PlannedRun) (*similar.ScenarioReplay, []string) {
			result := c.result
			result.Variant = planned.Variant
			result.Value = planned.Variant
			return &similar.ScenarioReplay{Run: &result}, sameRuns[planned.Variant]
		})
		if !slices.Equal(from, c.from) || !slices.Equal(variants, sets) {
			t.Errorf("%s: expected the runs of %v as %v, found those of %v as %v", name, c.from, sets, from, variants)
		}
	}
}
