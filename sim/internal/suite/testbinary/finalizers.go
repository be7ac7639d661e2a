package testbinary

import (
	"reflect"
	"runtime"
	"slices"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

//go:linkname postponeHook runtime.vmreplayPostpone
var postponeHook func(pkg string, function any) func(argument any)

//go:linkname onCollected runtime.vmreplayOnCollected
var onCollected func()

//go:linkname beginFinalizers runtime.vmreplayBeginFinalizers
var beginFinalizers func()

// finalizers runs the functions of runtime.SetFinalizer and runtime.AddCleanup when the suite calls runtime.GC. Unlike the
// collections in the background, that call has the same place in every run.
type finalizers struct {
	registered int
	// collected is the value of registered at the last call of runtime.GC.
	collected int
	// mu guards due, to which the runtime's goroutines add from outside the bubble.
	mu  sync.Mutex
	due []finalizerCall
}

// A finalizerCall is a finalizer or cleanup whose object has become unreachable.
type finalizerCall struct {
	order    int
	function any
	argument any
}

func installFinalizers() {
	f := &finalizers{}
	postponeHook = f.postpone
	onCollected = f.runDue
}

// maxPostponed bounds the objects that stay alive for the next call of runtime.GC, which may never come.
const maxPostponed = 10_000

// postpone drops the functions of the standard library. Their number depends on the collector, because most serve caches
// with weak pointers, and the queue would grow in a suite that never calls runtime.GC.
func (f *finalizers) postpone(pkg string, function any) func(argument any) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if !stacks.IsOutsideStandardLibrary(pkg) || f.registered-f.collected >= maxPostponed {
		return nil
	}
	f.registered++
	order := f.registered
	return func(argument any) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		f.mu.Lock()
		defer f.mu.Unlock()
		f.due = append(f.due, finalizerCall{order, function, argument})
	}
}

func (f *finalizers) runDue() {
	f.collected = f.registered
	f.mu.Lock()
	due := f.due
	f.due = nil
	f.mu.Unlock()
	if len(due) == 0 {
		return
	}
	patched.LeaveSimulator() // which runtime.GC has entered
	defer patched.EnterSimulator()
	go func() { // a finalizer may wait for the goroutine that has called runtime.GC
		beginFinalizers()
		slices.SortFunc(due, func(a, b finalizerCall) int { return a.order - b.order })
		for _, call := range due {
			call.run()
		}
	}()
	runtime.Gosched()
}

func (c finalizerCall) run() {
	function := reflect.ValueOf(c.function)
	argument := reflect.ValueOf(c.argument)
	if c.argument == nil {
		argument = reflect.Zero(function.Type().In(0))
	}
	function.Call([]reflect.Value{argument})
}
