package machine

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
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

//go:linkname timerHook runtime.vmreplayOnTimer
var timerHook func(length time.Duration, repeats bool, firedAt *int64) (extension time.Duration)

// The file descriptors of the agent's pipes. Their traffic depends on real time, and must wake no goroutine.
const fdFromHost, fdToHost = 3, 4

// A tick is a real millisecond, for which the run loop waits. The costlier checks are made only at some ticks.
const (
	ticksPerProcessCheck = 10
	ticksPerReport       = 100
)

// programs lets a suite wait for real programs, such as git or helm, and for pipes. It is the suite's bubble.Pacer.
//
// A goroutine that would block on a file waits in the bubble instead, and tries again after any other use of a file. A pipe
// within the process therefore stays deterministic. While a program runs, the goroutines also try again at every tick.
type programs struct {
	host    journal.Remarker
	outside *Outside
	bridge  *network.Bridge
	// progress keeps the watchdogs quiet.
	progress  func()
	waiting   []chan struct{}
	processes processTable
	signals   *signals
	pace      pace
	// hasStarted reports that the suite has started a program, and isPacing that the bridge is still open for one.
	hasStarted, isPacing bool
	ticks                int
	// elapsed is programState.elapsed, as it was at the realNow of measuredAt.
	elapsed    time.Duration
	measuredAt int64
}

// RefusePrograms ends the run at the start of a program, which would change the user's files and miss the suite's copies.
func RefusePrograms(report func(program string)) {
	StartHook = func(path string, _ []string, _ *syscall.ProcAttr, _ Starter) (int, error) {
		patched.Unnested(func() { report(filepath.Base(path)) })
		return 0, errors.New("vmreplay starts no program that it cannot isolate")
	}
}

// InstallPrograms lets the suite start programs, wait for them, and get signals. progress keeps the watchdogs quiet meanwhile.
func InstallPrograms(h journal.Remarker, o *Outside, b *network.Bridge, progress func()) {
	p := &programs{host: h, outside: o, bridge: b, progress: progress}
	p.processes = processTable{outside: o, running: map[int]*process{}, known: map[int]bool{}}
	p.pace = pace{timers: map[uintptr]realTimer{}, isOwn: isOwnTimer}
	p.signals = installSignals(p.noteSignal)
	bubble.SetPacer(p)
	guarded := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		if patched.Goroutine() == 0 {
			return guarded(path, args, attr, p.withRecord(start))
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		h.Remark(wire.StartedProgram, filepath.Base(path))
		p.beginPacing()
		pid, err := guarded(path, args, attr, p.withRecord(start))
		if err == nil {
			p.processes.add(pid, p.measure())
		}
		return pid, err
	}
	waitHook = p.wait
	blockedHook = p.block
	usedHook = func(fd int) {
		if fd != fdFromHost && fd != fdToHost && patched.Goroutine() != 0 {
			patched.AsSimulator(p.wake)
		}
	}
}

// withRecord keeps a child for which the clock does not wait, such as the agent's own shell, from being taken for an orphan.
func (p *programs) withRecord(start Starter) Starter {
	return func(path string, args []string, attr *syscall.ProcAttr) (int, error) {
		pid, err := start(path, args, attr)
		if err == nil && patched.IsOfSuite() {
			patched.AsSimulator(func() { p.processes.known[pid] = true })
		}
		return pid, err
	}
}

// beginPacing precedes the start of each program. A suite without programs pays for none of this.
func (p *programs) beginPacing() {
	p.bridge.Open()
	p.isPacing = true
	if p.hasStarted {
		return
	}
	p.hasStarted = true
	becomeSubreaper()
	p.signals.catchTermination()
	next := timerHook
	timerHook = func(length time.Duration, repeats bool, firedAt *int64) time.Duration {
		p.pace.forget(firedAt)
		if next == nil {
			return 0
		}
		return next(length, repeats, firedAt)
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
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	program := p.processes.running[pid]
	if program != nil && program.isOrphan {
		return nil, os.NewSyscallError("wait", syscall.ECHILD) // as under go test, where it is no child of the suite
	}
	defer delete(p.processes.known, pid)
	if program == nil || program.isAwaited {
		p.awaitRemoval(pid)
		patched.AsSuite(func() { state, err = wait() })
		return state, err
	}
	program.isAwaited = true
	// The race detector must see the wait as the caller's, because it synchronizes with Process.Signal.
	order := unsafe.Pointer(program)
	patched.RaceRelease(order)
	defer patched.RaceAcquire(order)
	p.outside.begin(func() {
		patched.RaceAcquire(order)
		patched.AsSuite(func() { state, err = wait() })
		patched.RaceRelease(order)
		program.hasExited.Store(true)
	})
	p.awaitRemoval(pid)
	return state, err
}

// awaitRemoval returns at the tick that finds a program ended, and so after all else that happens at this virtual time.
func (p *programs) awaitRemoval(pid int) {
	for p.processes.running[pid] != nil {
		p.block()
	}
}

// noteSignal gives a program the full patience to respond to a signal, so that its end is at the same virtual time in each run.
func (p *programs) noteSignal(pid int) {
	if program := p.processes.running[max(pid, -pid)]; program != nil {
		program.undisturbedSince = p.measure()
	}
}

// isBusy reports whether anything runs that the clock must wait for.
func (p *programs) isBusy() bool { return len(p.processes.running) > 0 || p.bridge.Connections > 0 }

// measure returns programState.elapsed.
func (p *programs) measure() time.Duration {
	now := realNow()
	if p.isBusy() {
		p.elapsed += time.Duration(max(now-p.measuredAt, 0)) // the machine's clock may have been set back
	}
	p.measuredAt = now
	timeWithPrograms = p.elapsed
	return p.elapsed
}

// IsActive implements bubble.Pacer.
func (p *programs) IsActive() bool { return p.isPacing || p.signals.haveBeenReceived() }

// Wait implements bubble.Pacer.
func (p *programs) Wait() {
	if p.isBusy() {
		p.outside.Do(func() { time.Sleep(patched.TimerResolution) })
		p.tick()
	} else {
		p.bridge.Close()
		p.isPacing = false
	}
	p.signals.deliver()
	p.wake()
}

// tick takes in what the programs have done.
func (p *programs) tick() {
	now := p.measure()
	p.ticks++
	isThorough := p.ticks%ticksPerProcessCheck == 0
	hasEnd := p.processes.removeEnded(now, isThorough)
	if hasEnd || isThorough {
		p.processes.adoptOrphans(now)
	}
	if hasEnd {
		awaitSignals()
	}
	p.bridge.Accept()
	isReportDue := p.ticks%ticksPerReport == 0
	isScanDue := isReportDue && p.processes.hasSlowProcess(now)
	if hasEnd || isScanDue {
		filewatch.FileChanges.Add(1) // the watchers of files look for what the programs have written
	}
	if isReportDue {
		p.progress()
		for _, name := range p.processes.releaseDaemons(now) {
			go p.host.Remark(wire.LastingOrphan, name) // the remark needs the run loop, which is the caller
		}
	}
}

// Step implements bubble.Pacer.
func (p *programs) Step(timers []bubble.PendingTimer) time.Duration {
	if !p.isBusy() {
		return 0
	}
	now := p.measure()
	return p.pace.step(programState{elapsed: now, isSlow: p.processes.hasSlowProcess(now), isTalking: p.bridge.IsUsed}, timers)
}
