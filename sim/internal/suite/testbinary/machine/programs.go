package machine

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/network"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Starter starts a program, and returns its process ID.
type Starter = func(path string, args []string, attr *syscall.ProcAttr) (int, error)

// StartHook wraps the start of each program. A new hook must call the one that it replaces.
//
//go:linkname StartHook syscall.vmreplayStart
var StartHook func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error)

//go:linkname waitHook os.vmreplayWait
var waitHook func(pid int, wait func() (*os.ProcessState, error)) (*os.ProcessState, error)

//go:linkname blockedHook internal/poll.vmreplayWait
var blockedHook func() bool

//go:linkname usedHook internal/poll.vmreplayUsed
var usedHook func(fd int)

// The file descriptors of the agent's pipes. Their traffic depends on real time, and must wake no goroutine.
const fdFromHost, fdToHost = 3, 4

// frozenTicks is how many real milliseconds a program may take before virtual time goes on without it.
const frozenTicks = 5000

// programs lets a suite wait for real programs, such as git or helm, and for pipes.
//
// A goroutine that would block on a file waits in the bubble instead, and tries again after any other use of a file. A pipe
// within the process therefore stays deterministic. While a program runs, the goroutines also try again every real
// millisecond.
type programs struct {
	outside *Outside
	bridge  *network.Bridge
	// progress keeps the watchdogs quiet.
	progress func()
	waiting  []chan struct{}
	// started holds the tick at which each running program started, by process ID.
	started map[int]int
	awaited map[int]bool
	// outputs holds the outputPipes of the programs since pace has begun, and lastEnd the tick at which one has last ended.
	outputs []string
	lastEnd int
	ticks   int
	pacing  bool
}

// RefusePrograms ends the run at the start of a program, which would change the user's files and miss the suite's copies.
func RefusePrograms(report func(program string)) {
	StartHook = func(path string, _ []string, _ *syscall.ProcAttr, _ Starter) (int, error) {
		patched.Unnested(func() { report(filepath.Base(path)) })
		return 0, errors.New("vmreplay starts no program that it cannot isolate")
	}
}

// InstallPrograms lets the suite start programs and wait for them. progress keeps the watchdogs quiet meanwhile.
func InstallPrograms(h journal.Remarker, o *Outside, b *network.Bridge, progress func()) {
	p := &programs{outside: o, bridge: b, progress: progress, started: map[int]int{}, awaited: map[int]bool{}}
	guarded := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		if patched.Goroutine() == 0 {
			return guarded(path, args, attr, start)
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		h.Remark(wire.StartedProgram, filepath.Base(path))
		b.Open()
		pid, err := guarded(path, args, attr, start)
		if err == nil {
			p.started[pid] = p.ticks
			p.outputs = append(p.outputs, outputPipes(attr)...)
		}
		if !p.pacing {
			p.pacing = true
			go p.pace()
		}
		return pid, err
	}
	waitHook, blockedHook = p.wait, p.block
	usedHook = func(fd int) {
		if fd != fdFromHost && fd != fdToHost && patched.Goroutine() != 0 {
			patched.AsSimulator(p.wake)
		}
	}
}

// block returns at the next call of wake, or at once with false if the caller is outside the bubble.
func (p *programs) block() bool {
	if patched.Goroutine() == 0 {
		return false
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	woken := make(chan struct{})
	p.waiting = append(p.waiting, woken)
	<-woken
	return true
}

func (p *programs) wake() {
	for _, woken := range p.waiting {
		close(woken)
	}
	p.waiting = p.waiting[:0]
}

// wait replaces os.Process.Wait.
func (p *programs) wait(pid int, wait func() (*os.ProcessState, error)) (state *os.ProcessState, err error) {
	if patched.Goroutine() == 0 {
		return wait()
	}
	if _, runs := p.started[pid]; !runs {
		return wait()
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	p.awaited[pid] = true
	defer delete(p.awaited, pid)
	var ended atomic.Bool
	// The race detector must see the wait as the caller's, because it synchronizes with Process.Signal.
	order := unsafe.Pointer(&ended)
	patched.RaceRelease(order)
	defer patched.RaceAcquire(order)
	p.outside.begin(func() {
		patched.RaceAcquire(order)
		patched.AsSuite(func() { state, err = wait() })
		patched.RaceRelease(order)
		ended.Store(true)
	})
	for !ended.Load() {
		p.block()
	}
	delete(p.started, pid)
	p.lastEnd = p.ticks
	p.wake() // the readers of the program's output find its end
	return state, err
}

// pace controls virtual time for as long as programs run. At first that time stands still, so that a short program such as
// kustomize does not change the run. If a program talks to the suite or goes on running, virtual time follows real time.
func (p *programs) pace() {
	hasWaiters := false
	for len(p.started) > 0 || p.bridge.Connections > 0 || p.awaitsHeir(hasWaiters) {
		p.outside.Do(func() { time.Sleep(patched.TimerResolution) })
		p.ticks++
		if p.ticks%100 == 0 {
			p.progress()
			maps.DeleteFunc(p.started, func(pid, _ int) bool { return !p.awaited[pid] && hasEnded(pid) })
		}
		p.bridge.Accept()
		hasWaiters = len(p.waiting) > 0
		p.wake()
		if p.bridge.IsUsed || p.anyRunsLong() {
			time.Sleep(patched.TimerResolution)
		}
	}
	p.wake() // an heir may have ended since the last tick
	p.bridge.Close()
	p.pacing = false
	p.outputs = nil
}

// awaitsHeir reports whether a goroutine may be waiting for the rest of an ended program's output. An heir that stays for longer
// than frozenTicks is a daemon, which must not hold the suite to real time.
func (p *programs) awaitsHeir(hasWaiters bool) bool {
	const ticksToRead = 2 // by then, a reader has found the end of the output or waits again
	switch since := p.ticks - p.lastEnd; {
	case len(p.outputs) == 0 || since > frozenTicks:
		return false
	case since < ticksToRead:
		return true
	}
	return hasWaiters && hasHeir(p.outputs)
}

func (p *programs) anyRunsLong() bool {
	for _, tick := range p.started {
		if p.ticks-tick > frozenTicks {
			return true
		}
	}
	return false
}

// hasEnded reports whether a program that nobody waits for is a zombie. On macOS, a zombie has no process group.
func hasEnded(pid int) bool {
	_, err := syscall.Getpgid(pid)
	status, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat") // only Linux has the file
	return err != nil || bytes.Contains(status, []byte(") Z "))
}
