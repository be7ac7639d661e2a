package deadlocks

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A waiter describes a goroutine of a snapshot. Its ID is its position, from 1.
type waiter struct {
	wait wire.WaitKind
	// holder is the goroutine that has the lock for which this one waits.
	holder uint64
	// frame replaces the innermost frame.
	frame string
}

// snapshotOf returns goroutines that have all been waiting for some time.
func snapshotOf(waited time.Duration, all []waiter) *snapshot {
	patched.TimerTime = func() int64 { return int64(waited) }
	visitHolds = func(lock uintptr, visit func(lockHold)) { visit(lockHold{goroutine: uint64(lock)}) }
	s := &snapshot{byID: map[uint64]*seenGoroutine{}}
	for i, w := range all {
		g := &seenGoroutine{goroutineState: goroutineState{id: uint64(i + 1), wait: w.wait, lock: uintptr(w.holder)}}
		g.frames = hooktest.StackOf(hooktest.ReconcileFrame)
		if w.frame != "" {
			g.frames = hooktest.StackOf(w.frame)
		}
		s.all = append(s.all, g)
		s.byID[g.id] = g
	}
	return s
}

func TestShapesOfLockChains(t *testing.T) {
	hooktest.WithOwnModule(t)
	hooktest.NewFakeRuntime()
	const exited, briefly = 99, time.Millisecond
	behind := func(holder uint64) waiter { return waiter{wait: wire.WaitsForMutex, holder: holder} }
	sends := waiter{wait: wire.WaitsToSend}
	stalled := waiter{wait: wire.WaitsInSleep, frame: "runtime.stall"}
	for name, c := range map[string]struct {
		waited    time.Duration
		all       []waiter
		shape     wire.DeadlockShape
		isCertain bool
	}{
		"a new cycle":                     {briefly, []waiter{behind(2), behind(1)}, wire.LockCycle, false},
		"an old cycle":                    {LastingWait, []waiter{behind(2), behind(1)}, wire.LockCycle, true},
		"a wait behind a cycle":           {LastingWait, []waiter{behind(2), behind(3), behind(2)}, wire.LockCycle, true},
		"a second Lock, briefly":          {briefly, []waiter{behind(1)}, wire.NoLock, false},
		"a second Lock":                   {LastingWait, []waiter{behind(1)}, wire.LockCycle, false},
		"a holder that has exited":        {longWait, []waiter{behind(exited)}, wire.ExitedHolder, false},
		"a stalled goroutine may unlock":  {longWait, []waiter{behind(exited), stalled}, wire.NoLock, false},
		"a holder that sends":             {longWait, []waiter{behind(2), sends}, wire.BlockedHolder, false},
		"a stalled goroutine may receive": {longWait, []waiter{behind(2), sends, stalled}, wire.NoLock, false},
		"a holder that sleeps":            {LastingWait, []waiter{behind(2), {wait: wire.WaitsInSleep}}, wire.NoLock, false},
		"a holder that awaits a reply":    {LastingWait, []waiter{behind(2), {wait: wire.WaitsToSend, frame: "net/http.roundTrip"}}, wire.NoLock, false},
	} {
		s := snapshotOf(c.waited, c.all)
		chain := s.chainFrom(s.all[0])
		hooktest.ExpectEqual(t, name, chain.shape, c.shape)
		hooktest.ExpectEqual(t, name+": is certain", chain.isCertain(), c.isCertain)
	}
}
