package campaign

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestJobsOfTwoTicksAreNoSurplus(t *testing.T) {
	const job = "| operator Job %s metadata: {creationTimestamp: '2030-01-01T00:%sZ'}"
	for _, test := range []struct {
		name, schedule, first, second string
		want                          bool
	}{
		{"the first job is late", "* * * * *", "01:21", "02:00", true},
		{"one tick gives both", "* * * * *", "02:00", "02:01", false},
		{"there is no schedule", "never", "01:21", "02:00", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			trace := statetest.Trace(t, fmt.Sprintf("user Site shop spec: {schedule: '%s'}"+job+job, test.schedule, "a", test.first, "b", test.second))
			surplus := &trace.Steps[2].Point
			surplus.Object = "b"
			r := &run.Result{Status: run.Judged, Trace: trace, Checks: []check.Result{{Name: oracle.NoMoreThanNeeded, After: *surplus}}}
			if found := isAnotherTick(r, state.NewLedger(trace, []string{"operator"})); found != test.want {
				t.Errorf("expected %t, found %t", test.want, found)
			}
		})
	}
}
