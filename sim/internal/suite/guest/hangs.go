package guest

import (
	"slices"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// beforeAdvance is called when all goroutines are blocked. It must not block, and reports whether it has woken a goroutine.
//
//go:linkname beforeAdvance runtime.vmreplayIdle
var beforeAdvance func() bool

// lastingWait is longer than any stall, and than any pause of a control run.
const lastingWait = time.Minute

// A hangWatch ends the run of a search if its running tests never end, and makes those tests fail.
//
// The watch has no goroutine, and its timer does not fire while tests begin and end, so it does not change a sound run. If
// nothing else can wake a goroutine, the clock jumps to that timer at no cost.
type hangWatch struct {
	host *host
	// timeout is wire.SearchSettings.Timeout.
	timeout time.Duration
	timer   *time.Timer
	// nextLook is the timerTime at which to look for cycles of locks.
	nextLook int64
}

// installHangWatch must follow the caller's last use of timers and selects, because a new timer draws a random number.
func installHangWatch(h *host, timeout time.Duration) *hangWatch {
	enterSimulator()
	defer leaveSimulator()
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
		w.nextLook = timerTime() + int64(lastingWait)
	}
}

// lookForCycles spares tickers the way to the timeout, if every running test waits behind a cycle of locks.
func (w *hangWatch) lookForCycles() {
	enterSimulator()
	defer leaveSimulator()
	if callerID() == 0 || timerTime() < w.nextLook {
		return
	}
	w.nextLook = timerTime() + int64(lastingWait/6)
	s := takeSnapshot()
	if !slices.ContainsFunc(s.all, func(g *seenGoroutine) bool { return g.wait.IsForLock() }) {
		return
	}
	tests := waitingInTests(s, w.host.scopes)
	mayGoOn := slices.ContainsFunc(tests, func(g *seenGoroutine) bool { return !s.chainFrom(g).isCertain() })
	if len(tests) > 0 && !mayGoOn {
		w.timer.Reset(timerResolution)
	}
}

// expire ends the process as the timeout of go test does. A test in one long wait for a timer gets more time.
func (w *hangWatch) expire() {
	enterSimulator()
	defer leaveSimulator()
	h := w.host
	s := takeSnapshot()
	tests := waitingInTests(s, h.scopes)
	sleepsLong := slices.ContainsFunc(tests, func(g *seenGoroutine) bool { return g.goesOnByItself() && g.hasWaited(lastingWait) })
	if len(tests) == 0 || sleepsLong {
		w.restart()
		return
	}
	for _, g := range tests {
		deadlock := deadlockOfHang(s, g, h.scopes)
		failure := failureAt(deadlock.Waits[0].GoroutinePlace, "the test hangs, so go test would fail at its timeout")
		failure.Deadlock = deadlock
		h.reportLastFailure(h.scopes.all[g.test], failure)
	}
	h.note(wire.GuestEvent{End: &wire.End{TimedOut: true}})
	syscall.Exit(2)
}

// waitingInTests returns the goroutines of the running tests, except those that only wait for other tests.
func waitingInTests(s *snapshot, tests *scopes) (found []*seenGoroutine) {
	for _, test := range tests.running {
		if slices.ContainsFunc(tests.running, func(part *scope) bool { return part != test && tests.isInside(part, test) }) {
			continue
		}
		if g := s.goroutineOf(test, tests); g != nil && packageOf(g.waitingFrame()) != "testing" {
			found = append(found, g)
		}
	}
	return found
}

// hungTests explains the timeout of a plain run.
func hungTests(tests *scopes) (hung []wire.HungTest) {
	enterSimulator()
	defer leaveSimulator()
	s := takeSnapshot()
	for _, g := range waitingInTests(s, tests) {
		hung = append(hung, wire.HungTest{Test: tests.all[g.test].Test, Deadlock: deadlockOfHang(s, g, tests)})
	}
	return hung
}
