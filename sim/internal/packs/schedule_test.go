package packs_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// targetPod returns the name of the step at which Kube-OVN's cache receives the target pod in the
// basic live migration. The pod's name is generated, so it has to be looked up.
func targetPod(t *testing.T, s *run.LoadedScenario) string {
	t.Helper()
	for _, step := range sim.Run(t, s, "none", sim.Options{}).Trace.Steps {
		if p := step.Point.String(); strings.HasPrefix(p, "kube-ovn-controller: deliver Pod") && strings.HasSuffix(p, "ADDED #1") {
			return p
		}
	}
	t.Fatal("the target pod was never delivered")
	return ""
}

// TestOneLateDeliveryBreaksTheMigration delays one watch event by 20 ms, so that Kube-OVN misses
// the target pod. The pod's next event, which sets its node, is queued behind the first, so a
// variant that retries for a missing pod finds both.
func TestOneLateDeliveryBreaksTheMigration(t *testing.T) {
	s := loadScenario(t, "ovn/live-migration.yaml")
	late := []engine.Fault{{Point: targetPod(t, s), Delay: 20 * time.Millisecond}}
	tests := []struct {
		variant string
		red     bool
	}{{"none", true}, {"scheduling-retry", true}, {"target-pod-retry", false}, {"both", false}, {"wake", false}}
	for _, test := range tests {
		t.Run(test.variant, func(t *testing.T) {
			r := sim.Judge(t, s, test.variant, sim.Options{Schedule: late})
			if r.Status != run.Judged || r.Red() != test.red {
				t.Error(summary(r))
			}
		})
	}
}

// TestGrace checks the extra time that a search allows checks after an injected delay
// (Options.Bound). A result that is late only because of that delay is not a finding, but one still
// missing after the extra time is.
func TestGrace(t *testing.T) {
	s := loadScenario(t, "ovn/target-pod-not-created.yaml")
	const point = "kube-ovn-controller: deliver Pod default/virt-launcher-vm-target ADDED #1"
	tests := []struct {
		name    string
		variant string
		delay   time.Duration
		bound   time.Duration
		red     bool
	}{
		{"without grace, a delay of 30 s fails", "wake", 30 * time.Second, 0, true},
		{"with grace, a delay of 30 s passes", "wake", 30 * time.Second, time.Minute, false},
		{"a dropped key still fails", "none", 30 * time.Second, time.Minute, true},
		{"the back-off has grown beyond the bound", "both", 400 * time.Second, time.Minute, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			o := sim.Options{Schedule: []engine.Fault{{Point: point, Delay: test.delay}}, Bound: test.bound}
			if r := sim.Run(t, s, test.variant, o); r.Red() != test.red {
				t.Error(summary(r))
			}
		})
	}
}

func TestScheduleMustApply(t *testing.T) {
	s := loadScenario(t, "ovn/already-scheduled.yaml")
	r := sim.Run(t, s, "none", sim.Options{Schedule: []engine.Fault{{Point: "kube-ovn-controller: get Pod default/ghost #1", Effect: fault.Reset(true)}}})
	wantLines(t, checkResult(t, r, check.ScheduleApplies).Message, "these faults of the schedule had no effect:", "get Pod default/ghost #1")
}

func TestAnOptionalFaultNeedNotApply(t *testing.T) {
	loaded := loadScenario(t, "ovn/already-scheduled.yaml")
	s, sc := *loaded, *loaded.Scenario
	s.Scenario = &sc
	sc.Schedule = []scenario.Fault{{Fault: engine.Fault{Point: "kube-ovn-controller: get Pod default/ghost #1", Effect: fault.Reset(true)}, Optional: true}}
	for range 2 {
		if r := sim.Run(t, &s, "none", sim.Options{}); r.Red() || len(r.Unapplied) != 1 {
			t.Errorf("expected a run that passes with one unapplied fault, found %q and %s", r.Unapplied, summary(r))
		}
	}
}

// TestCrashByPoint checks that a crash restarts a controller or fake component with an empty cache.
func TestCrashByPoint(t *testing.T) {
	s := loadScenario(t, "ovn/live-migration.yaml")
	for _, point := range []string{
		"kube-ovn-controller: call ovn-nb vm.default set-migrate-options #1",
		"virt-controller: update VirtualMachineInstanceMigration default/migration status #2",
	} {
		for _, when := range []string{fault.Before, fault.After} {
			t.Run(when+" "+point, func(t *testing.T) {
				o := sim.Options{Bound: time.Minute, Schedule: []engine.Fault{{Point: point, Effect: fault.Crash{When: when, Restart: time.Second}}}}
				r := sim.Judge(t, s, "wake", o)
				if r.Status != run.Judged || r.Red() {
					t.Error(summary(r))
				}
			})
		}
	}
}

// TestScenarioWithGrace checks that a scenario with the field "grace" (extra time for its checks)
// is evaluated as the search evaluated it, whatever the options say. A variant that never reaches a
// step named in the fault schedule does not fail because of that.
func TestScenarioWithGrace(t *testing.T) {
	s := compileScenario(t, `
given: {fixtures: [ovn/vm-on-node-a]}
schedule:
  - {point: "kube-ovn-controller: get Pod default/ghost #1", reset: true}
timeline:
  - {name: late, at: 5s, cordon: node-b}
  - {name: never, when: 'node("ghost") != null', mark: true}
seed: 1
grace: 30s
until: 10s
expect:
  - {name: in-time, eventually: 'node("node-b").spec.unschedulable == true', within: 1s}
  - {name: early, skipInSearch: true, eventually: 'node("node-b").spec.unschedulable == true', within: 1s}
`)
	r := sim.Judge(t, s, "none", sim.Options{Seed: 7})
	if r.Red() || r.Seed != 1 || r.Trace.End != 40*time.Second || len(r.Unapplied) != 1 {
		t.Errorf("seed %d, end %v, unapplied %v, %s", r.Seed, r.Trace.End, r.Unapplied, summary(r))
	}
}
