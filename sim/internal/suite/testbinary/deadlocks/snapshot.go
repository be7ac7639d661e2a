package deadlocks

import (
	"cmp"
	"runtime"
	"slices"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname visitGoroutines runtime.vmreplayVisitGoroutines
var visitGoroutines func(visit func(goroutineState))

//go:linkname visitHolds runtime.vmreplayVisitHolds
var visitHolds func(lock uintptr, visit func(lockHold))

//go:linkname stackOfGoroutine runtime.vmreplayStackOf
var stackOfGoroutine func(handle unsafe.Pointer, pcs []uintptr) int

// goroutineState and lockHold are copies of the runtime's types, which have the comments.
type (
	goroutineState struct {
		handle             unsafe.Pointer
		id, parent, serial uint64
		_                  uintptr
		test               int
		wait               wire.WaitKind
		since              int64
		lock               uintptr
		hasTimer           bool
	}
	lockHold struct {
		goroutine uint64
		_         uint64
		_         uintptr
		isShared  bool
		depth     int
		stack     [8]uintptr
	}
)

// A snapshot holds the goroutines of the suite. It is valid until its taker blocks, and taking it does not change the run.
type snapshot struct {
	// all is in the order of the go statements.
	all  []*seenGoroutine
	byID map[uint64]*seenGoroutine
}

// A seenGoroutine is a goroutine of a snapshot.
type seenGoroutine struct {
	goroutineState
	// frames caches stack.
	frames []runtime.Frame
}

func takeSnapshot() *snapshot {
	s := &snapshot{byID: map[uint64]*seenGoroutine{}}
	visitGoroutines(func(state goroutineState) {
		g := &seenGoroutine{goroutineState: state}
		s.all = append(s.all, g)
		s.byID[g.id] = g
	})
	slices.SortFunc(s.all, func(a, b *seenGoroutine) int { return cmp.Compare(a.serial, b.serial) })
	return s
}

// goroutineOf returns the goroutine that runs a test, or nil. Ginkgo and synctest.Test start further ones, so the latest counts.
func (s *snapshot) goroutineOf(test *testscope.StartedTest, tests *testscope.TestScopes) *seenGoroutine {
	for _, g := range slices.Backward(s.all) {
		if tests.All[g.test] == test && slices.ContainsFunc(g.stack(), runsTestOrExample) {
			return g
		}
	}
	return nil
}

func runsTestOrExample(f runtime.Frame) bool {
	return stacks.RunsTest(f) || f.Function == "testing.runExample"
}

func (g *seenGoroutine) stack() []runtime.Frame {
	if g.frames == nil {
		var pcs [256]uintptr
		depth := stackOfGoroutine(g.handle, pcs[:])
		g.frames = stacks.FramesOf(pcs[:depth])
	}
	return g.frames
}

func (g *seenGoroutine) hasWaited(d time.Duration) bool {
	return g.wait != wire.WaitsNot && time.Duration(patched.TimerTime()-g.since) >= d
}

// goesOnByItself reports whether the goroutine needs no other one to go on.
func (g *seenGoroutine) goesOnByItself() bool {
	return g.wait == wire.WaitsNot || g.wait == wire.WaitsInSleep || g.hasTimer
}

func (g *seenGoroutine) isStalled() bool {
	return g.wait == wire.WaitsInSleep && slices.ContainsFunc(g.stack(), func(f runtime.Frame) bool { return f.Function == "runtime.stall" })
}

// waitingFrame returns the frame that has called the runtime or package sync.
func (g *seenGoroutine) waitingFrame() runtime.Frame {
	for _, f := range g.stack() {
		if !stacks.OnlySynchronizes(f) && stacks.PackageOf(f) != "internal/sync" {
			return f
		}
	}
	return runtime.Frame{}
}

// waitsForPeer reports whether only another goroutine of the program can end the wait. A wait inside the standard library is
// usually for a reply, a connection or a started program.
func (g *seenGoroutine) waitsForPeer() bool {
	return !g.goesOnByItself() && g.wait != wire.WaitsOtherwise && stacks.InProgram(g.waitingFrame())
}

// holds returns those that keep the goroutine from getting its lock.
func (g *seenGoroutine) holds() (found []lockHold) {
	if !g.wait.IsForLock() {
		return nil
	}
	visitHolds(g.lock, func(h lockHold) {
		if h.isShared == (g.wait == wire.WaitsForReaders) {
			found = append(found, h)
		}
	})
	return found
}

// LivingGoroutines returns a function that reports whether a goroutine of the suite existed at the time of this call.
func LivingGoroutines() func(id uint64) bool {
	alive := takeSnapshot().byID
	return func(id uint64) bool { return alive[id] != nil }
}
