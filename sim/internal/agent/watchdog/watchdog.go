package watchdog

import (
	"cmp"
	"fmt"
	"runtime"
	"sync"
	"time"
)

// StuckAfter is how long a run may make no progress. It is measured in CPU time while the process
// is busy, so that a loaded machine causes no false hangs, and in real time while it is idle.
const StuckAfter = 5 * time.Second

// MaxProgramCPU is how much CPU time the programs that an operator has started, such as ssh-keygen,
// may use while the run waits for them. Until then, their work counts as progress.
const MaxProgramCPU = 2 * time.Minute

// A watchable is something that the watchdog monitors for progress.
type watchable interface {
	// Progress returns a counter that changes whenever there is progress.
	Progress() uint64
	// CPUUsed returns the CPU time of the process that should be making progress.
	CPUUsed() time.Duration
	// Programs returns the work of the programs that this process has started.
	Programs() ProgramUse
	// Limit returns how long progress may stall.
	Limit() time.Duration
	// Stuck is called each time that the limit passes without progress. program is the name of a
	// program that has exceeded MaxProgramCPU, or "".
	Stuck(limit time.Duration, program string)
}

// watchdog is the process's only watchdog. It runs in real time, outside any bubble, on its own
// operating system thread.
var watchdog struct {
	mu      sync.Mutex
	watched map[watchable]*watchState
	awake   bool
}

// A watchState is the watchdog's last observation of a watchable.
type watchState struct {
	seen    uint64
	cpuUsed time.Duration
	waited  time.Duration // time counted since the last progress
	stall   stall
}

// A stall follows the started programs for as long as a watchable itself makes no progress.
type stall struct {
	measured   bool
	unmeasured time.Duration // real time since the last measurement
	last, used time.Duration // the programs' CPU time at the last measurement, and since the first
	busiest    string
}

// programsWork reports whether the started programs have worked since the last measurement, within
// MaxProgramCPU. It measures five times per limit, so a run that makes progress pays nothing.
func (s *stall) programsWork(w watchable, passed time.Duration) bool {
	if s.unmeasured += passed; s.unmeasured < w.Limit()/5 {
		return false
	}
	now := w.Programs()
	used := now.cpu - s.last
	works := s.measured && used > s.unmeasured/50
	if works {
		s.used, s.busiest = s.used+used, cmp.Or(now.busiest, s.busiest)
	}
	s.measured, s.unmeasured, s.last = true, 0, now.cpu
	return works && s.used <= MaxProgramCPU
}

// culprit returns the name of the program that has exceeded MaxProgramCPU, or "".
func (s *stall) culprit() string {
	if s.used <= MaxProgramCPU {
		return ""
	}
	return s.busiest
}

// Watch registers w with the watchdog. After unwatch returns, stuck is no longer called.
func Watch(w watchable) (unwatch func()) {
	watchdog.mu.Lock()
	defer watchdog.mu.Unlock()
	if watchdog.watched == nil {
		watchdog.watched = map[watchable]*watchState{}
	}
	watchdog.watched[w] = &watchState{seen: w.Progress(), cpuUsed: w.CPUUsed()}
	if !watchdog.awake {
		watchdog.awake = true
		go runWatchdog()
	}
	return func() {
		watchdog.mu.Lock()
		defer watchdog.mu.Unlock()
		delete(watchdog.watched, w)
	}
}

// runWatchdog checks for progress ten times a second, for as long as anything is registered.
func runWatchdog() {
	runtime.LockOSThread()
	// Go ends a thread whose goroutine exits while locked, and Linux then kills the children that the thread has
	// started with a parent-death signal, such as the workers of a search.
	defer runtime.UnlockOSThread()
	last := time.Now()
	for now := range time.Tick(100 * time.Millisecond) {
		watchdog.mu.Lock()
		for w, v := range watchdog.watched {
			v.observe(w, now.Sub(last))
		}
		last = now
		if len(watchdog.watched) == 0 {
			watchdog.awake = false
			watchdog.mu.Unlock()
			return
		}
		watchdog.mu.Unlock()
	}
}

// observe updates the state. passed is the real time since the last observation.
func (v *watchState) observe(w watchable, passed time.Duration) {
	worked, counted := w.CPUUsed(), passed
	if used := worked - v.cpuUsed; used > passed/50 {
		counted = min(passed, used)
	}
	v.cpuUsed, v.waited = worked, v.waited+counted
	if p := w.Progress(); p != v.seen {
		v.seen, v.waited, v.stall = p, 0, stall{}
		return
	}
	if v.stall.programsWork(w, passed) {
		v.waited = 0
	}
	// Measuring the programs reads all of /proc. That is the watchdog's own work, and must not make an idle process seem busy.
	v.cpuUsed = w.CPUUsed()
	if limit := w.Limit(); v.waited >= limit {
		v.waited = 0
		w.Stuck(limit, v.stall.culprit())
	}
}

// ReportHang sends a diagnosis unless one is already waiting.
func ReportHang(hung chan<- string, limit time.Duration, text string) {
	select {
	case hung <- fmt.Sprintf("no progress for %v of real time: %s", limit, text):
	default:
	}
}

// EngineHangs is the diagnosis of a run that waits for its engine.
const EngineHangs = "the engine does not return"
