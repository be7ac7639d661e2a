package testbinary

import (
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/deadlocks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// beforeAdvance is called when all goroutines are blocked. It must not block, and reports whether it has woken a goroutine.
//
//go:linkname beforeAdvance runtime.vmreplayIdle
var beforeAdvance func() bool

// A hangWatch ends the run of a search if its running tests never end, and makes those tests fail.
//
// The watch has no goroutine, and its timer does not fire while tests begin and end, so it does not change a sound run. If
// nothing else can wake a goroutine, the clock jumps to that timer at no cost.
type hangWatch struct {
	host *host
	// timeout is wire.SearchSettings.Timeout.
	timeout time.Duration
	timer   *time.Timer
	// nextLook is the TimerTime at which to look for cycles of locks.
	nextLook int64
}

// installHangWatch must follow the caller's last use of timers and selects, because a new timer draws a random number.
func installHangWatch(h *host, timeout time.Duration) *hangWatch {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	w := &hangWatch{host: h, timeout: timeout}
	w.timer = time.AfterFunc(timeout, w.expire)
	wakeWatchers := beforeAdvance
	beforeAdvance = func() bool {
		w.lookForCycles()
		return wakeWatchers()
	}
	return w
}

// restart is called when a test begins, pauses or ends. So a parallel test that is only slow has ended before the others
// are blamed. w may be nil.
func (w *hangWatch) restart() {
	if w != nil {
		w.timer.Reset(w.timeout)
		w.nextLook = patched.TimerTime() + int64(deadlocks.LastingWait)
	}
}

// lookForCycles spares tickers the way to the timeout, if every running test waits behind a cycle of locks.
func (w *hangWatch) lookForCycles() {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if !patched.IsOfSuite() || patched.TimerTime() < w.nextLook {
		return
	}
	w.nextLook = patched.TimerTime() + int64(deadlocks.LastingWait/6)
	if deadlocks.AllTestsWaitBehindCycles(w.host.scopes) {
		w.timer.Reset(patched.TimerResolution)
	}
}

// expire ends the process as the timeout of go test does. A test in one long wait for a timer gets more time.
func (w *hangWatch) expire() {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	h := w.host
	hangs := deadlocks.ExplainHangs(h.scopes, func(test *testscope.StartedTest, deadlock *wire.Deadlock) {
		failure := failureAt(deadlock.Waits[0].GoroutinePlace, "the test hangs, so go test would fail at its timeout")
		failure.Deadlock = deadlock
		h.reportLastFailure(test, failure)
	})
	if !hangs {
		w.restart()
		return
	}
	h.note(wire.GuestEvent{End: &wire.End{TimedOut: true}})
	syscall.Exit(2)
}
