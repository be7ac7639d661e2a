package lockstep

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"
)

// stuckAfter is how long a run may make no progress. It is measured in CPU time while the process
// is busy, so that a loaded machine causes no false hangs, and in real time while it is idle.
const stuckAfter = 5 * time.Second

// maxProgramCPU is how much CPU time the programs that an operator has started, such as ssh-keygen,
// may use while the run waits for them. Until then, their work counts as progress.
const maxProgramCPU = 2 * time.Minute

// A watchable is something that the watchdog monitors for progress.
type watchable interface {
	// progress returns a counter that changes whenever there is progress.
	progress() uint64
	// cpuUsed returns the CPU time of the process that should be making progress.
	cpuUsed() time.Duration
	// programs returns the work of the programs that this process has started.
	programs() programUse
	// limit returns how long progress may stall.
	limit() time.Duration
	// stuck is called each time that the limit passes without progress. program is the name of a
	// program that has exceeded maxProgramCPU, or "".
	stuck(limit time.Duration, program string)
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
// maxProgramCPU. It measures five times per limit, so a run that makes progress pays nothing.
func (s *stall) programsWork(w watchable, passed time.Duration) bool {
	if s.unmeasured += passed; s.unmeasured < w.limit()/5 {
		return false
	}
	now := w.programs()
	used := now.cpu - s.last
	works := s.measured && used > s.unmeasured/50
	if works {
		s.used, s.busiest = s.used+used, cmp.Or(now.busiest, s.busiest)
	}
	s.measured, s.unmeasured, s.last = true, 0, now.cpu
	return works && s.used <= maxProgramCPU
}

// culprit returns the name of the program that has exceeded maxProgramCPU, or "".
func (s *stall) culprit() string {
	if s.used <= maxProgramCPU {
		return ""
	}
	return s.busiest
}

// watch registers w with the watchdog. After unwatch returns, stuck is no longer called.
func watch(w watchable) (unwatch func()) {
	watchdog.mu.Lock()
	defer watchdog.mu.Unlock()
	if watchdog.watched == nil {
		watchdog.watched = map[watchable]*watchState{}
	}
	watchdog.watched[w] = &watchState{seen: w.progress(), cpuUsed: w.cpuUsed()}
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
	worked, counted := w.cpuUsed(), passed
	if used := worked - v.cpuUsed; used > passed/50 {
		counted = min(passed, used)
	}
	v.cpuUsed, v.waited = worked, v.waited+counted
	if p := w.progress(); p != v.seen {
		v.seen, v.waited, v.stall = p, 0, stall{}
		return
	}
	if v.stall.programsWork(w, passed) {
		v.waited = 0
	}
	// Measuring the programs reads all of /proc. That is the watchdog's own work, and must not make an idle process seem busy.
	v.cpuUsed = w.cpuUsed()
	if limit := w.limit(); v.waited >= limit {
		v.waited = 0
		w.stuck(limit, v.stall.culprit())
	}
}

// reportHang sends a diagnosis unless one is already waiting.
func reportHang(hung chan<- string, limit time.Duration, text string) {
	select {
	case hung <- fmt.Sprintf("no progress for %v of real time: %s", limit, text):
	default:
	}
}

func (r *run) progress() uint64 { return r.turns.Load() }

func (r *run) cpuUsed() time.Duration { return cpuTime() }

// programs counts nothing outside a child, where the process's children are other runs.
func (r *run) programs() programUse {
	if !IsChild() {
		return programUse{}
	}
	return programsBelow(os.Getpid(), hostProcesses())
}

func (r *run) limit() time.Duration { return r.options.stuckTimeout() }

func (r *run) stuck(limit time.Duration, program string) {
	// The engine itself may be hung, and then its state must not be read.
	if !r.deciding.TryLock() {
		if r.options.engineIsRemote {
			return // the coordinator has its own watchdog
		}
		reportHang(r.hung, limit, engineHangs+"\n"+strings.Join(bubbleStacks(r.bubble.Load()), "\n\n"))
		return
	}
	r.abandoned = true
	r.deciding.Unlock()
	if parent, ok := r.engine.(heartbeater); ok { // the stacks of many goroutines take longer than the parent's watchdogGrace
		parent.heartbeat()
	}
	text := diagnose(bubbleStacks(r.bubble.Load()))
	if program != "" {
		text = fmt.Sprintf("the program %s, which the controller started, has used more than %v of CPU time; %s", program, maxProgramCPU, text)
	}
	reportHang(r.hung, limit, text)
}

const engineHangs = "the engine does not return"
