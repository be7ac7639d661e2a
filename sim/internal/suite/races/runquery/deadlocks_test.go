package runquery

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestSomeDeadlocksAreLeftToTheControlRuns(t *testing.T) {
	cycle := &wire.FailedAssertion{Deadlock: racestest.DeadlockWith(wire.LockCycle, racestest.WaitIn("a.go", 1, 1))}
	lateRequest := races.Schedule{Entries: []races.FaultedTest{{Name: "Test", Faults: []engine.Fault{{Point: "controller: get Pod #1", Delay: time.Second}}}}}
	if DecisiveDeadlock(cycle, races.Schedule{}) == nil || DecisiveDeadlock(cycle, lateRequest) != nil {
		t.Error("want a deadlock to decide only without faults of the API")
	}
	callback := &wire.FailedAssertion{Deadlock: racestest.DeadlockWith(wire.BlockedHolder, racestest.WaitIn("a.go", 1, 2), racestest.WaitIn("a_test.go", 2, 0))}
	if DecisiveDeadlock(callback, races.Schedule{}) != nil {
		t.Error("a callback that the test blocks must not decide")
	}
}
