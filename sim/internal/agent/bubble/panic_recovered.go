package bubble

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"runtime"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// panicHandlers are the functions that HandleCrash and controller-runtime call with a recovered
// value. Their real type is func(any) up to apimachinery 0.30, and func(context.Context, any) in
// later versions.
//
//go:linkname panicHandlers k8s.io/apimachinery/pkg/util/runtime.PanicHandlers
var panicHandlers []func()

// ReportRecoveredPanics adds a panic handler with the same signature as apimachinery's default one.
// It does nothing if the program does not link apimachinery, or if the signature is unknown.
func ReportRecoveredPanics() {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	if len(panicHandlers) == 0 {
		return
	}
	withContext := func(_ context.Context, value any) { recovered(value) }
	withoutContext := func(value any) { recovered(value) }
	switch size := argumentSize(panicHandlers[0]); {
	case argumentSize(withContext) == argumentSize(withoutContext): // the runtime's metadata has another layout
	case size == argumentSize(withContext):
		panicHandlers = append(panicHandlers, *(*func())(unsafe.Pointer(&withContext)))
	case size == argumentSize(withoutContext):
		panicHandlers = append(panicHandlers, *(*func())(unsafe.Pointer(&withoutContext)))
	}
}

// argumentSize returns the size in bytes of a function's arguments, from the runtime's metadata. A
// linked variable carries no type, and a fork of apimachinery has no usable version.
func argumentSize(function any) int32 {
	type metadata struct{ _, _, arguments int32 } // the first fields of runtime._func
	f := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if f == nil {
		return -1
	}
	return (*metadata)(unsafe.Pointer(f)).arguments
}

// recovered reports a panic to the run of the calling goroutine. It ignores three cases:
// http.ErrAbortHandler, an explicit panic on the goroutine of a main function, which exitOnPanic
// treats as an exit, and a panic in the leftovers of a process that was killed.
func recovered(value any) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	_, isRuntimeError := value.(runtime.Error)
	v, inRun := bubbles.Load(goroutine.CurrentBubble())
	if !inRun || value == any(http.ErrAbortHandler) || !isRuntimeError && self.MainStarted && goroutine.CalledBy(".Main.func") {
		return
	}
	r := v.(*run)
	if process := r.processNames(); process != "" {
		r.inbox.note(inboxEntry{Arrival: protocol.Arrival{Kind: protocol.Note, Process: process, Source: protocol.SourceRecovered, Text: fmt.Sprint(value), Callers: tracing.Callers()}}, true)
	}
}
