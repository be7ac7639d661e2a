package simulator_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A scenario without controllers needs only a timeline and checks.
func TestMinimalScenario(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"short.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: short}
timeline:
  - at: 2s
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: seen, namespace: default}}
expect:
  - {name: there, eventually: configmap("default/seen") != null, within: 3s}
`})
	scenarios, err := toySimulator(t).Load(filepath.Join(dir, "short.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	short := scenarios[0]
	if short.Until != time.Minute+5*time.Second || len(short.Variants()) != 1 {
		t.Errorf("want one variant, and a minute more than 2s and 3s, got %v for %v", short.Variants(), short.Until)
	}
	r := sim.Judge(t, short, short.Variants()[0], sim.Options{Seed: 1})
	if r.Surprise() != "" || len(r.Checks) != 1 || !r.Checks[0].OK {
		t.Errorf("want one check that holds, got %q %+v", r.Surprise(), r.Checks)
	}
}
