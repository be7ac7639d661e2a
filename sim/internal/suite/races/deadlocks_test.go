package races

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// waitIn returns a goroutine's wait in a file, for the lock of holder unless that is 0. Lines have the numbers of goroutines.
func waitIn(file string, goroutine, holder int) wire.GoroutineWait {
	place := func(goroutine, line int) wire.GoroutinePlace {
		return wire.GoroutinePlace{Goroutine: goroutine, Stack: []wire.StackLine{{File: file, Line: line}}}
	}
	w := wire.GoroutineWait{GoroutinePlace: place(goroutine, 10+goroutine), IsCause: true}
	if holder != 0 {
		w.Holder = &wire.LockHolder{GoroutinePlace: place(holder, holder)}
	}
	return w
}

func deadlockWith(shape wire.DeadlockShape, waits ...wire.GoroutineWait) *wire.Deadlock {
	return &wire.Deadlock{Shape: shape, Waits: waits}
}

func TestTheFilesOfADeadlockDecideItsClass(t *testing.T) {
	for d, want := range map[*wire.Deadlock]RaceClass{
		deadlockWith(wire.LockCycle, waitIn("a.go", 1, 2), waitIn("b.go", 2, 1)):           ControllerBug,
		deadlockWith(wire.LockCycle, waitIn("a_test.go", 1, 2), waitIn("a_test.go", 2, 1)): TestRace,
		deadlockWith(wire.LockCycle, waitIn("a.go", 1, 2), waitIn("a_test.go", 2, 1)):      Undecided,
		deadlockWith(wire.BlockedHolder, waitIn("a.go", 1, 2), waitIn("a.go", 2, 0)):       ControllerBug,
		deadlockWith(wire.NoLock, waitIn("a_test.go", 0, 0)):                               Undecided,
	} {
		if got := classOfDeadlock(d); got != want {
			t.Errorf("%q: got %s, want %s", d.Clauses(), got, want)
		}
	}
}

func TestACycleIsTheSameWhereverItIsEntered(t *testing.T) {
	victim := waitIn("a_test.go", 0, 2)
	victim.IsCause = false
	one := blameForDeadlock(deadlockWith(wire.LockCycle, waitIn("a.go", 1, 2), waitIn("b.go", 2, 1)))
	other := blameForDeadlock(deadlockWith(wire.LockCycle, victim, waitIn("b.go", 2, 1), waitIn("a.go", 1, 2)))
	if !slices.Equal(one.lines, other.lines) {
		t.Errorf("got %v and %v", one.lines, other.lines)
	}
}

func TestSomeDeadlocksAreLeftToTheControlRuns(t *testing.T) {
	cycle := &wire.FailedAssertion{Deadlock: deadlockWith(wire.LockCycle, waitIn("a.go", 1, 1))}
	lateRequest := Schedule{Entries: []FaultedTest{{Name: "Test", Faults: []engine.Fault{{Point: "controller: get Pod #1", Delay: time.Second}}}}}
	if decisiveDeadlock(cycle, Schedule{}) == nil || decisiveDeadlock(cycle, lateRequest) != nil {
		t.Error("want a deadlock to decide only without faults of the API")
	}
	callback := &wire.FailedAssertion{Deadlock: deadlockWith(wire.BlockedHolder, waitIn("a.go", 1, 2), waitIn("a_test.go", 2, 0))}
	if decisiveDeadlock(callback, Schedule{}) != nil {
		t.Error("a callback that the test blocks must not decide")
	}
}

func TestASearchAllowsAtLeastTheUsualTimeout(t *testing.T) {
	for arg, want := range map[string]time.Duration{
		"-test.v": usualTimeout, "-test.timeout=5s": usualTimeout, "-test.timeout=2h": 2 * time.Hour, "-test.timeout=0s": unlimitedTimeout,
	} {
		s := BuiltSuite{Args: suite.Args{arg}}
		if got := s.timeout() - timeForFaults; got != want {
			t.Errorf("%s: got %v, want %v", arg, got, want)
		}
	}
}
