package detector

import (
	"context"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// The race detector does not see the simulator of a suite, whose locks would order all goroutines. This file gives it the
// order of real I/O instead. In stock Go, each write to any file or socket happens before each later read from any, and the
// operations on one descriptor are ordered by its lock.
//
// The functions do nothing outside a suite. Only a suite is sure to have the patched runtime.

//go:linkname enterSimulatorHook runtime.vmreplayEnterSimulator
var enterSimulatorHook func()

//go:linkname leaveSimulatorHook runtime.vmreplayLeaveSimulator
var leaveSimulatorHook func()

//go:linkname builtWithRace runtime.vmreplayDetectsRaces
var builtWithRace bool

//go:linkname releaseHook runtime.vmreplayRelease
var releaseHook func(address unsafe.Pointer)

//go:linkname acquireHook runtime.vmreplayAcquire
var acquireHook func(address unsafe.Pointer)

//go:linkname accessHook runtime.vmreplayAccess
var accessHook func(buffer []byte, writes bool)

// IOSync is the object through which package syscall orders writes before reads.
//
//go:linkname IOSync syscall.vmreplayIOSync
var IOSync *int64

// EnterSimulator begins code that has no synchronization points, and that the race detector does not see.
func EnterSimulator() {
	if self.ServesSuite {
		enterSimulatorHook()
	}
}

// LeaveSimulator ends the code that EnterSimulator has begun.
func LeaveSimulator() {
	if self.ServesSuite {
		leaveSimulatorHook()
	}
}

// DetectsRaces reports whether this process is a suite with the race detector.
func DetectsRaces() bool { return builtWithRace && self.ServesSuite }

// Release makes all that the caller has done happen before each later Acquire of the same object.
func Release[T any](object *T) {
	if DetectsRaces() {
		releaseHook(unsafe.Pointer(object))
	}
}

// Acquire is the counterpart of Release.
func Acquire[T any](object *T) {
	if DetectsRaces() {
		acquireHook(unsafe.Pointer(object))
	}
}

// EnterDescriptor is EnterSimulator for an operation on something that stands for a file descriptor.
func EnterDescriptor[T any](descriptor *T) {
	Release(descriptor)
	EnterSimulator()
}

// LeaveDescriptor ends the operation that EnterDescriptor has begun.
func LeaveDescriptor[T any](descriptor *T) {
	LeaveSimulator()
	Acquire(descriptor)
}

// BeforeWrite tells the detector what syscall.Write would. The buffer counts only outside the simulator.
func BeforeWrite(sent []byte) {
	if DetectsRaces() {
		accessHook(sent, false)
		Release(IOSync)
	}
}

// AfterRead is like BeforeWrite, for syscall.Read.
func AfterRead(received []byte) {
	if DetectsRaces() {
		Acquire(IOSync)
		accessHook(received, true)
	}
}

// AfterCancel orders the caller after whoever may have canceled the context while the caller waited inside the simulator.
func AfterCancel(ctx context.Context) {
	if DetectsRaces() {
		_ = ctx.Err() // only its synchronization matters
	}
}
