package packs_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const staleScenario = `
given: {fixtures: [ovn/two-nodes], settings: {kube-apiserver.replicas: 2}}
timeline:
  - {at: 10s, apply: {apiVersion: v1, kind: Pod, metadata: {name: late, namespace: default}, spec: {containers: [{name: c, image: example.com/c}]}}}
  - {at: 12s, restart: kube-ovn-controller}
until: 60s
expect:
  - {name: time-passes, never: 1 == 2}
`

// TestStaleList restarts a process so that it lists from a lagging API server replica and gets an
// older state than it had. Its watch resumes when that replica catches up.
func TestStaleList(t *testing.T) {
	const list, added = ctl + "list Pod #2", ctl + "deliver Pod default/late ADDED #2"
	tests := []struct {
		name    string
		stale   time.Duration
		applies bool
		added   string // expected time of the pod's watch event; empty if the list already has the pod
	}{
		{"1 s, with no writes in that time", time.Second, false, ""},
		{"5 s, before the pod was created", 5 * time.Second, true, "17.001s"},
		{"longer than the run", time.Hour, true, "never"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := compileScenario(t, staleScenario+"schedule: [{point: '"+list+"', stale: "+test.stale.String()+"}]\n")
			r := run.Confirm(sim.Run(t, s, "none", sim.Options{}), sim.Run(t, s, "none", sim.Options{}))
			if applied := len(r.Unapplied) == 0; r.Status != run.Judged || applied != test.applies {
				t.Fatalf("applied: %v, want %v: %s", applied, test.applies, summary(r))
			}
			seen := strings.Join(linesOf(r, added), "\n")
			switch {
			case test.added == "" || test.added == "never":
				if seen != "" {
					t.Errorf("seen as an event: %s", seen)
				}
			case !strings.HasPrefix(seen, test.added+" "):
				t.Errorf("seen at %q, want %s", seen, test.added)
			}
		})
	}
}

// TestCrashOntoAStaleList checks a crash after which all lists come from a lagging API server
// replica. The process recovers once the replica catches up.
func TestCrashOntoAStaleList(t *testing.T) {
	const point = ctl + "call ovn-nb vm.default set-migrate-options #1"
	s := loadScenario(t, "ovn/live-migration.yaml")
	plain := withFaults(t, s, "wake", engine.Fault{Point: point, Effect: fault.Crash{When: fault.After, Restart: time.Second}})
	r := withFaults(t, s, "wake", engine.Fault{Point: point, Effect: fault.Crash{When: fault.After, Restart: time.Second, Stale: 30 * time.Second}})
	if plain.Trace.Hash == r.Trace.Hash {
		t.Fatal("the older state changes nothing")
	}
	const added = ctl + "deliver VirtualMachineInstanceMigration default/migration ADDED #2"
	if list, event := at(t, r, ctl+"list VirtualMachineInstanceMigration #2"), at(t, r, added); event-list != 30*time.Second {
		t.Errorf("listed at %v, and the migration is there at %v, want 30 s later", list, event)
	}
	if lines := linesOf(plain, added); len(lines) > 0 {
		t.Errorf("without staleness, want the migration in the list, found events: %q", lines)
	}
}

// TestStaleReplicaCatchesUp checks that a replica's lag applies to one restart only. A process that
// restarts again, or after the replica has caught up, lists the current state.
func TestStaleReplicaCatchesUp(t *testing.T) {
	const point = ctl + "call ovn-nb vm.default set-migrate-options #1"
	crash := engine.Fault{Point: point, Effect: fault.Crash{When: fault.After, Restart: time.Second, Stale: 3 * time.Second}}
	tests := []struct {
		name  string
		again engine.Fault
		stale bool
	}{
		{"the next process lists from a current replica", engine.Fault{Effect: fault.Crash{When: fault.Before, Restart: time.Second}}, false},
		{"the next process lists from the stale replica too", engine.Fault{Effect: fault.Crash{When: fault.Before, Restart: time.Second, Stale: 3 * time.Second}}, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			again := test.again
			again.Point = ctl + "watch VirtualMachineInstanceMigration #2"
			r := withFaults(t, loadScenario(t, "ovn/live-migration.yaml"), "wake", crash, again)
			if len(r.Unapplied) > 0 {
				t.Fatal(summary(r))
			}
			if added := linesOf(r, ctl+"deliver VirtualMachineInstanceMigration default/migration ADDED"); (len(added) > 1) != test.stale {
				t.Errorf("the third list lacks the migration: want %v, seen as events: %q", test.stale, added)
			}
		})
	}
}
