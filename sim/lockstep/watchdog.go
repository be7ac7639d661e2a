package lockstep

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"time"
)

// stuckAfter is how long a run may make no progress. It is measured in CPU time while the process
// is busy, so that a loaded machine causes no false hangs, and in real time while it is idle.
const stuckAfter = 5 * time.Second

// A watchable is something that the watchdog monitors for progress.
type watchable interface {
	// progress returns a counter that changes whenever there is progress.
	progress() uint64
	// cpuUsed returns the CPU time of the process that should be making progress.
	cpuUsed() time.Duration
	// limit returns how long progress may stall.
	limit() time.Duration
	// stuck is called each time that the limit passes without progress.
	stuck(limit time.Duration)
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
	worked := w.cpuUsed()
	if used := worked - v.cpuUsed; used > passed/50 {
		passed = min(passed, used)
	}
	v.cpuUsed, v.waited = worked, v.waited+passed
	if p := w.progress(); p != v.seen {
		v.seen, v.waited = p, 0
		return
	}
	if limit := w.limit(); v.waited >= limit {
		v.waited = 0
		w.stuck(limit)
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

func (r *run) limit() time.Duration { return r.options.stuckTimeout() }

func (r *run) stuck(limit time.Duration) {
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
	reportHang(r.hung, limit, diagnose(bubbleStacks(r.bubble.Load())))
}

const engineHangs = "the engine does not return"
