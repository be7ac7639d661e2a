package main

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// BenchmarkTwoTrees alternates between one scenario with the controllers of two trees, and the same
// with each controller alone.
func BenchmarkTwoTrees(b *testing.B) {
	b.Chdir("testdata/lines")
	limitMemory()
	chosen, err := (&scenariofiles.Selection{Variant: scenariofiles.All}).Plan([]string{"moved-and-noted.yaml"})
	if err != nil {
		b.Fatal(err)
	}
	defer chosen.Close()
	c := chosen.Cases[0]
	scenarios := []*run.LoadedScenario{c.Scenario}
	for i := range c.Scenario.Controllers {
		one := *c.Scenario.Scenario
		one.Controllers, one.Expect = one.Controllers[i:i+1], one.Expect[i:i+1]
		alone, err := c.Scenario.Simulator().Compile(&one)
		if err != nil {
			b.Fatal(err)
		}
		scenarios = append(scenarios, alone)
	}
	const inARow = 20 // as in a search, which repeats one scenario
	round := func(took *[3]time.Duration) {
		for i, s := range scenarios {
			begin := time.Now()
			for range inARow {
				if r := sim.Run(nil, s, c.Variant, c.Options(1)); r.Status != run.Judged || r.Red() {
					b.Fatal(r.Detail, r.Failed())
				}
			}
			took[i] += time.Since(begin)
		}
	}
	var first, took [3]time.Duration
	round(&first) // the first round starts the child processes and compiles the schemas
	b.Log("the first round took", first)
	for b.Loop() {
		round(&took)
	}
	b.ReportMetric(float64(took[0].Microseconds())/float64(b.N*inARow), "µs/together")
	b.ReportMetric(float64(took[0])/float64(max(took[1], took[2])), "times/slower")
	b.ReportMetric(float64(took[0])/float64(took[1]+took[2]), "times/sum")
}
