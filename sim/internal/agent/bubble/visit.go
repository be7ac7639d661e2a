package bubble

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

var reportsVisits = os.Getenv(protocol.EnvVisits) != ""

func init() {
	if reportsVisits {
		tracing.OnEntry = visitFunction
	}
}

// muted holds the functions whose entries the parent does not want to hear of again.
var muted = struct {
	sync.Mutex
	places map[string]bool
}{places: map[string]bool{}}

// visitFunction reports the entry to the function that has called Ran.
func visitFunction(place string) {
	muted.Lock()
	skip := muted.places[place]
	muted.Unlock()
	if skip {
		return
	}
	r, inRun := bubbles.Load(goroutine.CurrentBubble())
	if !inRun {
		return
	}
	var pc [1]uintptr
	runtime.Callers(3, pc[:]) // skips runtime.Callers, visitFunction and Ran
	if !r.(*run).visit(protocol.Visit{Place: place, PC: pc[0]}) {
		muted.Lock()
		defer muted.Unlock()
		muted.places[place] = true
	}
}

// visitCaller reports that a request is about to return to the program's own code, if that made it.
func (r *run) visitCaller() {
	if place, next := tracing.InnermostCall(); place != "" {
		r.visit(protocol.Visit{Place: place, Returns: true, PC: next})
	}
}

// visit sends a Visit and waits for the answer. It reads no clock, so it does not change the run.
func (r *run) visit(v protocol.Visit) (again bool) {
	parent, ok := r.engine.(*remoteEngine)
	if !ok {
		return false
	}
	_, _ = fmt.Sscan(strings.TrimPrefix(goroutine.Current(), "goroutine"), &v.Goroutine) // the runtime always prints the ID
	allowDebugger()
	r.discovering.Lock()
	defer r.discovering.Unlock()
	v.PID, v.GoVersion = os.Getpid(), runtime.Version()
	return parent.Discover(v.Arrival()).Kind == protocol.Open
}

// allowDebugger lets a debugger that the parent starts attach to this process.
var allowDebugger = func() {}
