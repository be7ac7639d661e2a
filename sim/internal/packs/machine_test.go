package packs_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// machineScenarios loads the scripted scenarios in testdata/machine. They run Deckhouse's VM controller
// without any fake components.
func machineScenarios(tb testing.TB) []*run.LoadedScenario {
	tb.Helper()
	names, err := filepath.Glob("testdata/machine/*.yaml")
	if err != nil || len(names) == 0 {
		tb.Fatalf("no scenarios in testdata/machine: %v", err)
	}
	var all []*run.LoadedScenario
	for _, name := range names {
		loaded, err := scenario.Load(os.DirFS("."), name, fixtures.FS, packs.Simulator().Catalog())
		if err != nil {
			tb.Fatal(err)
		}
		s, err := packs.Simulator().Compile(loaded)
		if err != nil {
			tb.Fatal(err)
		}
		all = append(all, s)
	}
	return all
}

// TestScriptedMachines checks that every scenario gives its expected verdict under every variant, and that
// a second run takes the same steps.
func TestScriptedMachines(t *testing.T) {
	for _, s := range machineScenarios(t) {
		for _, variant := range s.Variants() {
			t.Run(s.Metadata.Name+"/"+variant, func(t *testing.T) {
				first := sim.Run(t, s, variant, sim.Options{Seed: 1})
				if surprise := first.Surprise(); surprise != "" {
					t.Error(surprise)
					for _, c := range first.Checks {
						t.Logf("%s ok=%v %s", c.Name, c.OK, c.Message)
					}
				}
				if r := run.Confirm(first, sim.Run(t, s, variant, sim.Options{Seed: 1})); r.Status != run.Judged {
					t.Errorf("%s: %s", r.Status, r.Detail)
				}
			})
		}
	}
}

// TestLevelUnderFaults replays schedules of faults that only a long search finds, with the fakes of the cluster.
func TestLevelUnderFaults(t *testing.T) {
	all, err := packs.Simulator().Load("testdata/machine/level")
	if err != nil || len(all) == 0 {
		t.Fatalf("no scenarios in testdata/machine/level: %v", err)
	}
	for _, s := range all {
		t.Run(s.Metadata.Name, func(t *testing.T) {
			o := sim.Options{Seed: *s.Seed}
			r := run.Confirm(sim.Run(t, s, "level", o), sim.Run(t, s, "level", o))
			if r.Status != run.Judged || r.Red() {
				t.Errorf("expected a pass, found the status %s %s and the failed checks %v", r.Status, r.Detail, r.Failed())
			}
		})
	}
}

// BenchmarkOneMinuteOfAMachine measures one virtual minute of a VM whose pod is replaced, with a new
// simulator and manager in each iteration.
func BenchmarkOneMinuteOfAMachine(b *testing.B) {
	s := machineScenarios(b)[1]
	b.ReportAllocs()
	steps := 0
	body := func(t *testing.T) {
		for b.Loop() {
			steps += len(sim.Run(t, s, "level", sim.Options{Seed: 1}).Trace.Steps)
		}
	}
	if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "bubble", F: body}}) {
		b.Fatal("the runs failed")
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
	b.ReportMetric(float64(steps)/float64(b.N), "steps/run")
}
