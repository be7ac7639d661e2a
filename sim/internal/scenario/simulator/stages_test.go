package simulator_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const balanced = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: balanced}
given:
  stages: [STAGES]
timeline:
  - at: 1s
    apply:
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: default}
      spec: {type: LoadBalancer, ports: [{port: 80}]}
expect:
  - {name: has-address, eventually: 'service("default/web").status.loadBalancer.ingress[0].ip != ""', within: 62s}
`

// The KWOK Stages that a scenario names take effect, identically in every run.
func TestStagesOfAScenario(t *testing.T) {
	simulator, err := sim.New()
	if err != nil {
		t.Fatal(err)
	}
	load := func(stages string) ([]*run.LoadedScenario, error) {
		file := filepath.Join(t.TempDir(), "balanced.yaml")
		if err := os.WriteFile(file, []byte(strings.Replace(balanced, "STAGES", stages, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		return simulator.Load(file)
	}
	folder, err := filepath.Abs("../../../../fixtures/stages")
	if err != nil {
		t.Fatal(err)
	}
	scenarios, err := load(folder)
	if err != nil {
		t.Fatal(err)
	}
	first, second := sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3}), sim.Run(t, scenarios[0], "none", sim.Options{Seed: 3})
	if first.Red() || first.Trace.Hash != second.Trace.Hash {
		t.Errorf("want the same green run twice, found %v with the hashes %x and %x", first.Failed(), first.Trace.Hash, second.Trace.Hash)
	}
	if _, err := load("none.yaml"); err == nil || !strings.Contains(err.Error(), "balanced.yaml:5:12: stages: ") || !strings.Contains(err.Error(), "none.yaml") {
		t.Errorf("want the missing path and its position, found %v", err)
	}
}
