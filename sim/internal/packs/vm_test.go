package packs_test

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// The scenarios in testdata/vm also pass with the real virt-controller, which judges the fakes:
//
//	vmreplay run sim/internal/packs/testdata/vm --real kubevirt=../kubevirt
func TestFakesOfKubeVirt(t *testing.T) {
	paths, err := filepath.Glob("testdata/vm/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("want scenarios, got %v and %v", paths, err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			s := loadFile(t, path)
			first := sim.Run(t, s, scenario.Alone, sim.Options{Seed: 1})
			if first.Red() || len(first.Checks) == 0 {
				t.Error(summary(first))
			}
			wantWarnings(t, simulator.IgnoredInputs(first, true))
			if second := sim.Run(t, s, scenario.Alone, sim.Options{Seed: 1}); second.Trace.Hash != first.Trace.Hash {
				t.Errorf("want the hash %x again, got %x", first.Trace.Hash, second.Trace.Hash)
			}
		})
	}
}
