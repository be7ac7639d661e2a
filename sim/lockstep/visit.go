package lockstep

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
)

// EnvVisits makes a child report Visits in the runs that set Options.Callers.
const EnvVisits = "VMREPLAY_VISITS"

var reportsVisits = os.Getenv(EnvVisits) != ""

// A Visit is a moment at which control passes to the program's own code: a function is entered, or
// a request returns. A child sends it to Discoverer.Discover and stands still until that returns, so
// the parent can attach a debugger.
type Visit struct {
	// Place is the function that is entered, as Ran receives it, or the call to which a request
	// returns, as in Arrival.Callers.
	Place   string
	Returns bool // a request returns
	// PID and Goroutine identify the goroutine, and PC the next instruction of the program's own
	// code that it will execute.
	PID, Goroutine int
	PC             uintptr
	GoVersion      string
}

// visitKind marks the Arrival that carries a Visit.
const visitKind ArrivalKind = "visit"

// visitFormat encodes the fields of a Visit other than Place.
const visitFormat = "%t %d %d %d %q"

// VisitOf returns the Visit that an argument of Discoverer.Discover carries, if it carries one.
func VisitOf(a *Arrival) (v Visit, ok bool) {
	if a.Kind != visitKind {
		return v, false
	}
	v.Place = a.Key
	_, err := fmt.Sscanf(a.Text, visitFormat, &v.Returns, &v.PID, &v.Goroutine, &v.PC, &v.GoVersion)
	return v, err == nil
}

// VisitAnswer returns the answer to a Visit. again asks for the later entries of the same function.
func VisitAnswer(again bool) Action {
	if again {
		return Action{Kind: Open}
	}
	return Action{Kind: End}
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
	r, inRun := bubbles.Load(currentBubble())
	if !inRun {
		return
	}
	var pc [1]uintptr
	runtime.Callers(3, pc[:]) // skips runtime.Callers, visitFunction and Ran
	if !r.(*run).visit(Visit{Place: place, PC: pc[0]}) {
		muted.Lock()
		defer muted.Unlock()
		muted.places[place] = true
	}
}

// visitCaller reports that a request is about to return to the program's own code, if that made it.
func (r *run) visitCaller() {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	f, more := frames.Next()
	self, _ := splitFunctionName(f.Function)
	for more {
		f, more = frames.Next()
		for _, module := range ownModules() {
			if at := sourceLocation(module, self, f); at != "" {
				r.visit(Visit{Place: at, Returns: true, PC: f.PC + 1}) // f.PC is the last byte of the call
				return
			}
		}
	}
}

// visit sends a Visit and waits for the answer. It reads no clock, so it does not change the run.
func (r *run) visit(v Visit) (again bool) {
	parent, ok := r.engine.(*remoteEngine)
	if !ok {
		return false
	}
	_, _ = fmt.Sscan(strings.TrimPrefix(currentGoroutine(), "goroutine"), &v.Goroutine) // the runtime always prints the ID
	allowDebugger()
	r.discovering.Lock()
	defer r.discovering.Unlock()
	text := fmt.Sprintf(visitFormat, v.Returns, os.Getpid(), v.Goroutine, v.PC, runtime.Version())
	return parent.Discover(&Arrival{Kind: visitKind, Key: v.Place, Text: text}).Kind == Open
}

// allowDebugger lets a debugger that the parent starts attach to this process.
var allowDebugger = func() {}
