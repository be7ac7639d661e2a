package packs_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// TestWhyNothingWasChanged checks that a schedule entry that has no effect is reported with its
// position and the reason.
func TestWhyNothingWasChanged(t *testing.T) {
	tests := []struct {
		name, entry, want string
	}{
		{
			"a misspelt process", "{point: 'kube-ovn-controler: list Pod #1', delay: 1s}",
			`kube-ovn-controler: list Pod #1: never reached (did you mean "kube-ovn-controller: list Pod #1"?)`,
		},
		{
			"an occurrence that never happens", "{point: 'kube-ovn-controller: list Pod #7', delay: 1s}",
			`kube-ovn-controller: list Pod #7: never reached (did you mean "kube-ovn-controller: list Pod #1"?)`,
		},
		{
			"no similar point", "{point: banana, delay: 1s}",
			"banana: never reached (vmreplay show --points lists the decision points of a run)",
		},
		{
			"a watch fault on a list", "{point: 'kube-ovn-controller: list Pod #1', break: again}",
			"kube-ovn-controller: list Pod #1: reached at 1ms, but the fault has no effect there",
		},
		{
			"two patterns for one decision",
			"{point: 'kube-ovn-controller: deliver Pod * ADDED #1', delay: 1s}\n  - {point: 'kube-ovn-controller: deliver Pod */* ADDED #1', delay: 2s}\n" +
				"timeline: [{at: 5s, apply: {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default}, spec: {containers: [{name: c, image: i}]}}}]",
			`and "kube-ovn-controller: deliver Pod * ADDED #1" has selected the same decision`,
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			const checks = "\nexpect:\n  - {name: time-passes, never: 1 == 2}\nuntil: 20s"
			scenario := compileScenario(t, fmt.Sprintf("schedule:\n  - %s%s\n", test.entry, checks))
			found := checkResult(t, sim.Run(t, scenario, "none", sim.Options{}), check.ScheduleApplies)
			wantLines(t, found.Message, "these faults of the schedule had no effect:", test.want)
			if diff := cmp.Diff(5, found.Pos.Column); diff != "" {
				t.Errorf("column (-want +got):\n%s", diff)
			}
		})
	}
}

// TestWhyNoLeaseWasStolen checks the report for an attempt to steal a lease from a process that
// does not hold it.
func TestWhyNoLeaseWasStolen(t *testing.T) {
	r := runElection(t, engine.Fault{Point: "ctl-2: start #1", Effect: fault.Steal(true)})
	wantLines(t, checkResult(t, r, check.ScheduleApplies).Message,
		"ctl-2: start #1: reached at 0s, but the fault has no effect there: ")
}
