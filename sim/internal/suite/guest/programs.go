package guest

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

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

type starter = func(path string, args []string, attr *syscall.ProcAttr) (int, error)

//go:linkname startHook syscall.vmreplayStart
var startHook func(path string, args []string, attr *syscall.ProcAttr, start starter) (int, error)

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
	outside *outside
	bridge  *bridge
	// progress keeps the watchdogs quiet.
	progress func()
	waiting  []chan struct{}
	// started holds the tick at which each running program started, by process ID.
	started map[int]int
	awaited map[int]bool
	ticks   int
	pacing  bool
}

// refusePrograms ends the run at the start of a program, which would change the user's files and miss the suite's copies.
func refusePrograms(h *host) {
	startHook = func(path string, _ []string, _ *syscall.ProcAttr, _ starter) (int, error) {
		unnested(func() { h.note(wire.GuestEvent{RefusedProgram: filepath.Base(path)}) })
		return 0, errors.New("vmreplay starts no program that it cannot isolate")
	}
}

func installPrograms(h *host, o *outside, b *bridge, progress func()) {
	p := &programs{outside: o, bridge: b, progress: progress, started: map[int]int{}, awaited: map[int]bool{}}
	guarded := startHook
	startHook = func(path string, args []string, attr *syscall.ProcAttr, start starter) (int, error) {
		if goroutine() == 0 {
			return guarded(path, args, attr, start)
		}
		enterSimulator()
		defer leaveSimulator()
		h.remark(wire.StartedProgram, filepath.Base(path))
		b.open()
		pid, err := guarded(path, args, attr, start)
		if err == nil {
			p.started[pid] = p.ticks
		}
		if !p.pacing {
			p.pacing = true
			go p.pace()
		}
		return pid, err
	}
	waitHook, blockedHook = p.wait, p.block
	usedHook = func(fd int) {
		if fd != fdFromHost && fd != fdToHost && goroutine() != 0 {
			asSimulator(p.wake)
		}
	}
}

// block returns at the next call of wake, or at once with false if the caller is outside the bubble.
func (p *programs) block() bool {
	if goroutine() == 0 {
		return false
	}
	enterSimulator()
	defer leaveSimulator()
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
	if goroutine() == 0 {
		return wait()
	}
	if _, runs := p.started[pid]; !runs {
		return wait()
	}
	enterSimulator()
	defer leaveSimulator()
	p.awaited[pid] = true
	defer delete(p.awaited, pid)
	var ended atomic.Bool
	// The race detector must see the wait as the caller's, because it synchronizes with Process.Signal.
	order := unsafe.Pointer(&ended)
	raceRelease(order)
	defer raceAcquire(order)
	p.outside.begin(func() {
		raceAcquire(order)
		asSuite(func() { state, err = wait() })
		raceRelease(order)
		ended.Store(true)
	})
	for !ended.Load() {
		p.block()
	}
	delete(p.started, pid)
	p.wake() // the readers of the program's output find its end
	return state, err
}

// pace controls virtual time for as long as programs run. At first that time stands still, so that a short program such as
// kustomize does not change the run. If a program talks to the suite or goes on running, virtual time follows real time.
func (p *programs) pace() {
	for len(p.started) > 0 || p.bridge.connections > 0 {
		p.outside.do(func() { time.Sleep(timerResolution) })
		p.ticks++
		if p.ticks%100 == 0 {
			p.progress()
			maps.DeleteFunc(p.started, func(pid, _ int) bool { return !p.awaited[pid] && hasEnded(pid) })
		}
		p.bridge.accept()
		p.wake()
		if p.bridge.isUsed || p.anyRunsLong() {
			time.Sleep(timerResolution)
		}
	}
	p.bridge.close()
	p.pacing = false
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
