package tracing

import (
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
)

// Traced switches function tracing on. Each function of an instrumented program checks it on entry.
// All runs of a process share it, so only one run at a time can be traced.
var Traced atomic.Bool

// callTrace lists the functions that the traced run has entered since all goroutines were last
// blocked, in order of first entry.
var callTrace struct {
	sync.Mutex
	bubble uint64
	all    []string
	once   map[string]bool
	inside map[unsafe.Pointer]bool // caches inTracedBubble, by goroutine labels
}

// OnEntry receives every entry, if it is set. Ran calls it directly, so it can find the function on the stack.
var OnEntry func(function string)

// Ran records entry to a function, given as its location and name.
func Ran(function string) {
	if OnEntry != nil {
		OnEntry(function)
	}
	callTrace.Lock()
	defer callTrace.Unlock()
	if !callTrace.once[function] && inTracedBubble() {
		callTrace.once[function] = true
		callTrace.all = append(callTrace.all, function)
	}
}

// inTracedBubble reports whether the calling goroutine is in the traced bubble. Finding out
// requires a stack trace, which is slow, so the result is cached by labels: goroutines with the
// same labels belong to one process of one run.
func inTracedBubble() bool {
	labels := goroutine.Labels()
	inside, known := callTrace.inside[labels]
	if !known {
		inside = goroutine.CurrentBubble() == callTrace.bubble
		if labels != nil {
			callTrace.inside[labels] = inside
		}
	}
	return inside
}

// StartCallTrace starts tracing a bubble, or stops tracing if bubble is 0. Functions that ran
// earlier or run outside the bubble follow real time and are ignored.
func StartCallTrace(bubble uint64) {
	TakeCallTrace()
	callTrace.Lock()
	defer callTrace.Unlock()
	callTrace.bubble, callTrace.inside = bubble, map[unsafe.Pointer]bool{}
	Traced.Store(bubble != 0)
}

// TakeCallTrace returns the functions that were entered since its last call.
func TakeCallTrace() []string {
	callTrace.Lock()
	defer callTrace.Unlock()
	all := callTrace.all
	callTrace.all, callTrace.once = nil, map[string]bool{}
	return all
}
