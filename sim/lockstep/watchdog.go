package lockstep

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// stuckAfter is how long a bubble may make no progress. It is measured in CPU time while the
// process is busy, so that a loaded machine causes no false hangs, and in real time while it is
// idle.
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
	waited  time.Duration // since the last progress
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

// diagnose says which goroutines keep a bubble from being quiet, and why.
func diagnose(stacks []string) string {
	var why, rest []string
	for _, s := range stacks {
		if w := culprit(s); w != "" {
			why = append(why, w)
			rest = append(rest, s)
		}
	}
	suspects, culprits := len(why), strings.Join(why, ";")
	for _, s := range stacks {
		if w := behind(s, culprits); w != "" {
			why = append(why, w)
			rest = append(rest, s)
		}
	}
	if len(why) == suspects {
		for i := range why {
			why[i] = strings.Replace(why[i], otherHolds, noneHolds, 1)
		}
	}
	if len(why) == 0 {
		return "every goroutine waits, yet time does not pass\n\n" + strings.Join(stacks, "\n\n")
	}
	return strings.Join(why, "; ") + "\n\n" + strings.Join(rest, "\n\n")
}

// culprit says what a goroutine waits for, if that wait stops virtual time;
// otherwise it is empty.
func culprit(stack string) string {
	header, _, _ := strings.Cut(stack, "\n")
	_, state, _ := strings.Cut(header, "[")
	state, _, _ = strings.Cut(state, "]")
	if strings.Contains(state, "(durable)") || strings.HasPrefix(state, "synctest.") {
		return ""
	}
	kind, _, _ := strings.Cut(state, ",")
	where := ownFrame(stack)
	switch {
	case strings.HasPrefix(kind, "sync.") && Repeats():
		return ""
	case strings.HasPrefix(kind, "sync."):
		return fmt.Sprintf("%s %s (%s)%s", where, waitsForLock, kind, otherHolds)
	case kind == "IO wait" || kind == "syscall":
		return fmt.Sprintf("%s %s (%s), which the simulation does not have", where, waitsForNetwork, kind) + withoutMetrics(where)
	case strings.HasPrefix(kind, "chan ") || strings.HasPrefix(kind, "select"):
		return fmt.Sprintf("%s waits for a channel that was made outside of the bubble (%s)", where, kind)
	case kind == "running" || kind == "runnable":
		return where + " " + neverWaits
	}
	return fmt.Sprintf("%s is in state %q", where, kind)
}

// withoutMetrics says how a manager of controller-runtime, which serves metrics unless it is told
// not to, comes without them.
func withoutMetrics(where string) string {
	if !strings.Contains(where, "controller-runtime/pkg/metrics/server.") {
		return ""
	}
	return `: in the manager's ctrl.Options, set Metrics: server.Options{BindAddress: "0"}`
}

const (
	waitsForLock = "waits for a lock"
	otherHolds   = " whose holder sleeps or waits at the gate"
	noneHolds    = ": no goroutine is seen that could hold it, so the holder is this one itself or has ended"

	waitsForNetwork = "waits for the network or a file"
	neverWaits      = "runs and never waits"
	unnamed         = "a goroutine"

	// atTheGate is in the stack of a request of the controller's client.
	atTheGate = "lockstep.(*exchange).wait"
)

// behind says how a goroutine that does not stop the clock itself may be why
// others do: it may hold the lock that they wait for, or wait for an answer that
// they read, or sleep in steps so small that the run gets nowhere.
func behind(stack, culprits string) string {
	header, _, _ := strings.Cut(stack, "\n")
	switch {
	case strings.Contains(culprits, waitsForLock):
		return holder(stack)
	case culprits == unnamed+" "+neverWaits && strings.Contains(header, "[sleep"):
		return ownFrame(stack) + " sleeps again and again, and time hardly passes"
	case strings.Contains(culprits, unnamed+" "+waitsForNetwork) && strings.Contains(stack, "\nnet/http.") && !strings.Contains(stack, atTheGate):
		return waitsInHTTP(stack)
	}
	return ""
}

func waitsInHTTP(stack string) string {
	where := ownFrame(stack)
	if where == unnamed {
		return ""
	}
	return where + " waits for its answer"
}

// holder says what a goroutine does that may hold a lock for which another waits:
// it sleeps, or waits for an answer.
func holder(stack string) string {
	header, _, _ := strings.Cut(stack, "\n")
	switch {
	case strings.Contains(stack, "lockstep.(*run).root"):
		return ""
	case strings.Contains(stack, atTheGate):
		return ownFrame(stack) + " waits at the gate and may be the holder"
	case strings.Contains(header, "[sleep"):
		return ownFrame(stack) + " sleeps and may be the holder"
	}
	return ""
}

// foreign are the packages whose functions say nothing about a controller; a name
// that ends with a slash stands for a folder of them.
var foreign = []string{
	"runtime", "runtime/", "internal/", "sync", "sync/", "time", "context", "syscall", "os", "os/", "io", "bufio", "net", "net/", "crypto/",
	"testing", "testing/", "k8s.io/client-go/rest", "k8s.io/client-go/transport", "k8s.io/client-go/gentype",
}

// ownFrame is the first function of a stack that is the controller's own, or that
// of a library that it chose.
func ownFrame(stack string) string {
	for line := range strings.SplitSeq(stack, "\n") {
		if strings.HasPrefix(line, "goroutine ") || strings.HasPrefix(line, "created by") || strings.HasPrefix(line, "\t") || line == "" {
			continue
		}
		name := line
		if i := strings.LastIndex(line, "("); i > 0 { // pkg.f(args) or pkg.(*T).m(args)
			name = line[:i]
		}
		if !isForeign(packageOf(name)) {
			return name
		}
	}
	return unnamed
}

// packageOf is the path of the package that a function is of: that of net.example/a.F
// is net.example/a.
func packageOf(function string) string {
	last := strings.LastIndex(function, "/") + 1
	name, _, _ := strings.Cut(function[last:], ".")
	return function[:last] + name
}

func isForeign(pkg string) bool {
	return strings.HasSuffix(pkg, "/sim/lockstep") || slices.ContainsFunc(foreign, func(f string) bool {
		return pkg == f || strings.HasSuffix(f, "/") && strings.HasPrefix(pkg, f)
	})
}
