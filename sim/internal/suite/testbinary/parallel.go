package testbinary

import (
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname resumeHook testing.vmreplayResume
var resumeHook func(test string, awaitSlot func())

// A resumer lets one paused test resume at each tick of the timers, in the order in which the tests get their slots. The seed
// of the goroutines varies that order.
//
// Tests that resumed at one instant would take turns at each report to the host, so that removing any test would change how
// all others interleave. With one test for each tick, the times say how the tests overlap, and a shrinker can keep them.
type resumer struct {
	host   *host
	stalls map[string]wire.StallPlan
	// taken is the last tick that has been given to a test.
	taken time.Duration
}

// installParallel lets the parallel tests of a search overlap, unless only one may run at a time.
func installParallel(h *host, s *wire.SearchSettings) {
	if s.Parallel == 1 {
		return
	}
	h.scopes.MayOverlap = true
	if s.AsPlain {
		return
	}
	r := &resumer{host: h, stalls: s.Stalls}
	resumeHook = r.resume
}

func lastTick() time.Duration {
	return time.Duration(patched.TimerTime()).Truncate(patched.TimerResolution)
}

func sleepUntil(tick time.Duration) { time.Sleep(tick - time.Duration(patched.TimerTime())) }

// resume implements resumeHook.
func (r *resumer) resume(name string, awaitSlot func()) {
	if patched.Goroutine() == 0 {
		awaitSlot()
		return
	}
	test := wire.Test{Kind: wire.GoTest, Name: name}
	released := lastTick()
	r.stall(test)
	awaitSlot()
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	free := max(lastTick(), r.taken)
	r.host.scopes.Unfinished[test].Queued = free - released
	r.taken = free + patched.TimerResolution
	sleepUntil(r.taken)
}

// stall carries out a test's stall at wire.ParallelResume, if it has one.
func (r *resumer) stall(test wire.Test) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	planned := r.stalls[test.Name].Stalls
	i := slices.IndexFunc(planned, func(s wire.PlannedStall) bool { return s.SyncPoint == wire.ParallelResume })
	if i < 0 {
		return
	}
	stall := planned[i]
	at := wire.SyncPlace{Verb: wire.SyncResume, Name: stall.Name, IsOwn: true, OnTest: true, Stack: stacks.OwnFrames(stacks.Callers())}
	if len(at.Stack) > 0 {
		at.Site = at.Stack[0]
	}
	applied := wire.AppliedStall{SyncVisit: wire.SyncVisit{SyncPlace: at, N: stall.N, At: r.host.journal.Elapsed()}, Delay: stall.Delay}
	r.host.journal.Write(wire.JournalEntry{Test: test, Stall: &applied})
	sleepUntil(lastTick() + stall.Delay)
}
