package packs_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// withFaults runs a scenario twice with the given faults. It fails the test if the two runs differ,
// a fault does not apply, or the result equals that of the run without faults.
func withFaults(t *testing.T, s *run.LoadedScenario, variant string, schedule ...engine.Fault) *sim.Result {
	t.Helper()
	o := sim.Options{Seed: 1, Schedule: schedule, Bound: time.Minute}
	r := run.Confirm(sim.Run(t, s, variant, o), sim.Run(t, s, variant, o))
	if r.Status != run.Judged {
		t.Fatal(summary(r))
	}
	if len(r.Unapplied) > 0 {
		t.Fatalf("not applied: %q in\n%s", r.Unapplied, strings.Join(linesOf(r, ""), "\n"))
	}
	if plain := sim.Run(t, s, variant, sim.Options{Seed: 1, Bound: time.Minute}); plain.Trace.Hash == r.Trace.Hash {
		t.Fatal("the faults did not change the run")
	}
	return r
}

// linesOf returns the steps whose name starts with the argument "point", each with its time and
// outcome.
func linesOf(r *sim.Result, point string) []string {
	var out []string
	for i := range r.Trace.Steps {
		if s := &r.Trace.Steps[i]; strings.HasPrefix(s.Point.String(), point) {
			out = append(out, fmt.Sprintf("%v %s: %s", s.At, s.Point, s.Outcome))
		}
	}
	return out
}

// at returns the virtual time at which the named step was executed.
func at(t *testing.T, r *sim.Result, point string) time.Duration {
	t.Helper()
	i := slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == point })
	if i < 0 {
		t.Fatalf("no step %s in\n%s", point, strings.Join(linesOf(r, ""), "\n"))
	}
	return r.Trace.Steps[i].At
}

const (
	ctl       = "kube-ovn-controller: "
	getVMIM   = ctl + "get VirtualMachineInstanceMigration default/migration"
	setUpCall = ctl + "call ovn-nb vm.default set-migrate-options"
	sourcePod = "default/virt-launcher-vm-source"
)

// TestFaultsApply checks the effect of each fault on a controller's real clients.
func TestFaultsApply(t *testing.T) {
	tests := []struct {
		name     string
		scenario string
		fault    engine.Fault
		want     []string // expected steps, with their times and outcomes
	}{
		{"a list is delayed like any request", "live-migration", engine.Fault{Point: ctl + "list Pod #1", Delay: time.Second}, []string{
			"1.001s " + ctl + "list Pod #1: 200"}},
		{"a connection is reset, and the request is retried later", "live-migration", engine.Fault{Point: getVMIM + " #1", Effect: fault.Reset(true)}, []string{
			getVMIM + " #1: connection reset", getVMIM + " #2: 200"}},
		{"a call is made, and its reply is lost", "live-migration", engine.Fault{Point: setUpCall + " #1", Effect: fault.Lost(true)}, []string{
			setUpCall + " #1: connection reset", "deliver LogicalSwitchPort vm.default MODIFIED #1"}},
		{"a watch breaks and resumes", "live-migration", engine.Fault{Point: ctl + "deliver VirtualMachineInstanceMigration default/migration MODIFIED #1", Effect: fault.Again}, []string{
			"MODIFIED #1: watch broken", ctl + "watch VirtualMachineInstanceMigration #2: 200", ctl + "deliver VirtualMachineInstanceMigration default/migration MODIFIED #2: delivered"}},
		{"a watch breaks with 410, and lists without a missed deletion", "live-migration", engine.Fault{Point: ctl + "deliver VirtualMachineInstanceMigration default/migration MODIFIED #1", Effect: fault.Gone}, []string{
			"MODIFIED #1: watch broken", ctl + "list VirtualMachineInstanceMigration #2: 200"}},
		{"a watch breaks with 410, and misses a deletion", "two-migrations", engine.Fault{Point: ctl + "deliver Pod " + sourcePod + " DELETED #1", Effect: fault.Gone}, []string{
			"DELETED #1: watch broken", ctl + "list Pod #2: 200"}},
		{"the process dies before a call", "live-migration", engine.Fault{Point: setUpCall + " #1", Effect: fault.Crash{When: fault.Before, Restart: time.Second}}, []string{
			setUpCall + " #1: killed", ctl + "start #2: ok", setUpCall + " #2: ok"}},
		{"the process dies after a call", "live-migration", engine.Fault{Point: setUpCall + " #1", Effect: fault.Crash{When: fault.After, Restart: time.Second}}, []string{
			setUpCall + " #1: killed", "deliver LogicalSwitchPort vm.default MODIFIED #1", ctl + "start #2: ok"}},
		{"a user repeats an action, to no effect", "two-migrations", engine.Fault{Point: "user: delete Pod " + sourcePod + " #1", Effect: fault.Repeat(time.Minute)}, []string{
			"user: delete Pod " + sourcePod + " #1: ok", "user: delete Pod " + sourcePod + " #2: pods \"virt-launcher-vm-source\" not found"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := withFaults(t, loadScenario(t, "ovn/"+test.scenario+".yaml"), "wake", test.fault)
			all := strings.Join(linesOf(r, ""), "\n")
			wantLines(t, all, test.want...)
			if i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.TimelineHappens }); i >= 0 {
				t.Errorf("the timeline fails: %s", r.Checks[i].Message)
			}
		})
	}
}

// TestRefusalsApply checks how client-go handles each API server error. It retries by itself when
// the response has a Retry-After header.
func TestRefusalsApply(t *testing.T) {
	tests := []struct {
		status int
		reason string
		waits  bool // client-go waits for Retry-After and retries by itself
	}{
		{http.StatusBadRequest, "BadRequest", false}, {http.StatusUnauthorized, "Unauthorized", false}, {http.StatusForbidden, "Forbidden", false},
		{http.StatusNotFound, "NotFound", false}, {http.StatusConflict, "Conflict", false}, {http.StatusGone, "Expired", false},
		{http.StatusUnprocessableEntity, "Invalid", false}, {http.StatusTooManyRequests, "TooManyRequests", true},
		{http.StatusInternalServerError, "InternalError", false}, {http.StatusServiceUnavailable, "ServiceUnavailable", true},
		{http.StatusGatewayTimeout, "Timeout", false},
	}
	for _, test := range tests {
		t.Run(fmt.Sprint(test.status), func(t *testing.T) {
			r := withFaults(t, loadScenario(t, "ovn/live-migration.yaml"), "wake", engine.Fault{Point: getVMIM + " #1", Effect: fault.Status(test.status)})
			wantLines(t, strings.Join(linesOf(r, getVMIM), "\n"), fmt.Sprintf("#1: %d %s", test.status, test.reason), "#2: 200")
			after := at(t, r, getVMIM+" #2") - at(t, r, getVMIM+" #1")
			if waited := after == 1001*time.Millisecond; waited != test.waits {
				t.Errorf("retried after %v, want the 1 s of Retry-After: %v", after, test.waits)
			}
		})
	}
}

// TestPause checks that a partitioned process neither sends requests nor receives events, and that
// everything arrives in order afterwards.
func TestPause(t *testing.T) {
	r := withFaults(t, loadScenario(t, "ovn/live-migration.yaml"), "wake", engine.Fault{Point: setUpCall + " #1", Effect: fault.Pause(20 * time.Second)})
	end := at(t, r, setUpCall+" #1")
	for _, s := range r.Trace.Steps {
		if s.Point.Process == "kube-ovn-controller" && s.At > end-20*time.Second && s.At < end {
			t.Errorf("at %v, while the process is cut off until %v: %s", s.At, end, s.Point)
		}
	}
	if late := at(t, r, ctl+"deliver VirtualMachineInstanceMigration default/migration MODIFIED #4"); late < end {
		t.Errorf("a delivery at %v overtakes the end at %v", late, end)
	}
}

// TestFaultsOfWrites injects each fault at the controller's first three writes and checks whether
// the write takes effect.
func TestFaultsOfWrites(t *testing.T) {
	s := loadScenario(t, "deckhouse/scheduled-normally.yaml")
	var writes []string
	for _, step := range sim.Run(t, s, "level", sim.Options{Seed: 1}).Trace.Steps {
		if step.Point.Process == "virtualization-controller" && len(step.Changes) > 0 {
			writes = append(writes, step.Point.String())
		}
	}
	if len(writes) < 3 {
		t.Fatalf("%d writes: %q", len(writes), writes)
	}
	for n, point := range writes[:3] {
		for _, test := range []struct {
			name     string
			fault    engine.Fault
			executed bool
		}{
			{"lost", engine.Fault{Effect: fault.Lost(true)}, true},
			{"reset", engine.Fault{Effect: fault.Reset(true)}, false},
			{"crash before", engine.Fault{Effect: fault.Crash{When: fault.Before, Restart: time.Second}}, false},
			{"crash after", engine.Fault{Effect: fault.Crash{When: fault.After, Restart: time.Second}}, true},
		} {
			t.Run(fmt.Sprintf("%s, write %d", test.name, n+1), func(t *testing.T) {
				test.fault.Point = point
				r := withFaults(t, s, "level", test.fault)
				i := slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == point })
				if executed := len(r.Trace.Steps[i].Changes) > 0; executed != test.executed {
					t.Errorf("executed: %v, want %v: %+v", executed, test.executed, r.Trace.Steps[i])
				}
			})
		}
	}
}
