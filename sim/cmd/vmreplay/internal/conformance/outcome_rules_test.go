package conformance

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// namedRun returns the simulated run of a built-in scenario, given as CONTROLLER/SCENARIO/VARIANT.
func namedRun(t *testing.T, name string) *scenarioRun {
	t.Helper()
	for _, controller := range controllers {
		if all := scenarioRuns(t, controller, func(p *scenarioRun) bool { return p.name() == name }, func(*scenarioRun, string) {}); len(all) == 1 {
			all[0].simulate(t)
			return all[0]
		}
	}
	t.Fatalf("no run %s: it is excluded, or was renamed", name)
	return nil
}

// TestOutcome checks that runs with different seeds have the same outcome, although their UIDs and
// generated names differ.
func TestOutcome(t *testing.T) {
	for _, name := range []string{"kube-ovn/live-migration/none", "deckhouse/affinity-edited-while/level"} {
		t.Run(name, func(t *testing.T) {
			p := namedRun(t, name)
			other := sim.Run(t, p.scenario, p.variant, sim.Options{Seed: 2})
			if other.Trace.Hash == p.simulated.Trace.Hash {
				t.Fatal("two seeds gave identical runs: the test compares nothing")
			}
			found := outcomeDifferences(outcomeOf(other), outcomeOf(p.simulated))
			if len(found) > 0 {
				t.Errorf("want one outcome of both seeds, found %v", found)
			}
		})
	}
}

// TestOutcomeHasPhases checks the phases of a successful migration against their order in KubeVirt.
func TestOutcomeHasPhases(t *testing.T) {
	o := outcomeOf(namedRun(t, "kube-ovn/live-migration/none").simulated)
	want := []string{"Pending", "Scheduling", "Scheduled", "PreparingTarget", "TargetReady", "Running", "Succeeded"}
	if diff := cmp.Diff(want, o.phases["VirtualMachineInstanceMigration default/migration"]); diff != "" {
		t.Errorf("phases of the migration (-want +found):\n%s", diff)
	}
}

func TestOutcomeDifferences(t *testing.T) {
	state := func(failed, phase, node string) outcome {
		o := outcome{phases: map[string][]string{"Pod a": {"Pending", phase}},
			objects: map[string]any{"Pod a": map[string]any{"node": node}}}
		if failed != "" {
			o.failed = []string{failed}
		}
		return o
	}
	for _, c := range []struct {
		name         string
		theirs, ours outcome
		want         []string
	}{
		{"the same", state("", "Running", "x"), state("", "Running", "x"), nil},
		{"different verdict", state("ends", "Running", "x"), state("", "Running", "x"), []string{"failed checks"}},
		{"different phase", state("", "Failed", "x"), state("", "Running", "x"), []string{"phases of Pod a"}},
		{"different final state", state("", "Running", "x"), state("", "Running", "y"), []string{"Pod a .node"}},
		{"extra object", state("", "Running", "x"), outcome{}, []string{"phases of Pod a", "Pod a "}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var paths []string
			for _, d := range outcomeDifferences(c.theirs, c.ours) {
				paths = append(paths, d.path)
			}
			if diff := cmp.Diff(c.want, paths); diff != "" {
				t.Errorf("differences (-want +found):\n%s", diff)
			}
		})
	}
}

// TestExclusions checks that exclusions are derived from the content of a scenario.
func TestExclusions(t *testing.T) {
	for _, c := range []struct{ name, scenario, variant, want string }{
		{"a hold", "pod-informer-behind", "none", excludedForced},
		{"a garbage collector", "deleted-in-the-foreground", "none", excludedGC},
		{"a schedule", "crash-between-the-writes", "none", excludedForced},
		{"a deletion whose timing matters", "cancel-in-scheduled", "none", excludedTiming},
		{"a restart whose timing does not matter", "restart-in-running", "none", ""},
		{"an ordinary scenario", "live-migration", "wake", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			scenarios := append(builtinScenarios(t, "kube-ovn"), builtinScenarios(t, "deckhouse")...)
			i := slices.IndexFunc(scenarios, func(s *run.LoadedScenario) bool { return s.Metadata.Name == c.scenario })
			found := exclusionReason(scenarios[i])
			if found == "" && namedRun(t, scenarios[i].Type()+"/"+c.scenario+"/"+c.variant).isTimingSensitive(t) {
				found = excludedTiming
			}
			if found != c.want {
				t.Errorf("want %q, found %q", c.want, found)
			}
		})
	}
}

func TestLength(t *testing.T) {
	for _, c := range []struct {
		name, run string
		least     time.Duration
		most      time.Duration
	}{
		{"until the last write", "kube-ovn/live-migration/none", 10 * time.Second, 40 * time.Second},
		{"to the end if requests are counted", "kube-ovn/same-node/none", time.Minute, time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			if p := namedRun(t, c.run); p.length < c.least || p.length > c.most {
				t.Errorf("want %s to %s, found %s", c.least, c.most, p.length)
			}
		})
	}
}

func TestBudget(t *testing.T) {
	b := budget{servers: 2, limit: 10 * time.Second}
	var found []bool
	for _, length := range []time.Duration{6, 5, 5, 5, 4, 2, 1} {
		found = append(found, b.reserve(&scenarioRun{length: length * time.Second}))
	}
	// A run may take at most half of one server's time, and all runs must fit into the total.
	if diff := cmp.Diff([]bool{false, true, true, true, true, false, true}, found); diff != "" {
		t.Errorf("reserved (-want +found):\n%s", diff)
	}
}

// TestChoose checks that runs of the unpatched controller and of this project's fix are chosen
// first, and that the rest is excluded when time runs out.
func TestChoose(t *testing.T) {
	wanted := func(p *scenarioRun) bool { return p.scenario.Metadata.Name == "same-node" } // takes a minute under every variant
	for _, c := range []struct {
		name             string
		limit            time.Duration
		chosen, excluded int
	}{
		{"any time", 0, 5, 0},
		{"time for all", 6 * time.Minute, 5, 0},
		{"time for two", 2 * time.Minute, 2, 3},
		{"time for none", time.Minute, 0, 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			excluded := 0
			chosen := choose(t, scenarioRuns(t, "kube-ovn", wanted, func(*scenarioRun, string) {}), budget{servers: 1, limit: c.limit}, func(*scenarioRun, string) { excluded++ })
			if len(chosen) != c.chosen || excluded != c.excluded {
				t.Errorf("want %d chosen and %d excluded, found %d and %d", c.chosen, c.excluded, len(chosen), excluded)
			}
			if len(chosen) == 2 && (!chosen[0].primary || !chosen[1].primary) {
				t.Errorf("want none and wake before the others, found %s and %s", chosen[0].name(), chosen[1].name())
			}
		})
	}
}
