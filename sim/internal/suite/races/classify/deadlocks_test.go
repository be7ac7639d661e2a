package classify

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestTheFilesOfADeadlockDecideItsClass(t *testing.T) {
	for d, want := range map[*wire.Deadlock]races.RaceClass{
		racestest.DeadlockWith(wire.LockCycle, racestest.WaitIn("a.go", 1, 2), racestest.WaitIn("b.go", 2, 1)):           races.ControllerBug,
		racestest.DeadlockWith(wire.LockCycle, racestest.WaitIn("a_test.go", 1, 2), racestest.WaitIn("a_test.go", 2, 1)): races.TestRace,
		racestest.DeadlockWith(wire.LockCycle, racestest.WaitIn("a.go", 1, 2), racestest.WaitIn("a_test.go", 2, 1)):      races.Undecided,
		racestest.DeadlockWith(wire.BlockedHolder, racestest.WaitIn("a.go", 1, 2), racestest.WaitIn("a.go", 2, 0)):       races.ControllerBug,
		racestest.DeadlockWith(wire.NoLock, racestest.WaitIn("a_test.go", 0, 0)):                                         races.Undecided,
	} {
		if got := classOfDeadlock(d); got != want {
			t.Errorf("%q: got %s, want %s", d.Clauses(), got, want)
		}
	}
}
