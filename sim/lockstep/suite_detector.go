package lockstep

import (
	"context"
	"time"
	"unsafe"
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

//go:linkname ioSync syscall.vmreplayIOSync
var ioSync *int64

// enterSimulator begins code that has no synchronization points, and that the race detector does not see.
func enterSimulator() {
	if servesSuite {
		enterSimulatorHook()
	}
}

func leaveSimulator() {
	if servesSuite {
		leaveSimulatorHook()
	}
}

func detectsRaces() bool { return builtWithRace && servesSuite }

// raceRelease makes all that the caller has done happen before each later raceAcquire of the same object.
func raceRelease[T any](object *T) {
	if detectsRaces() {
		releaseHook(unsafe.Pointer(object))
	}
}

func raceAcquire[T any](object *T) {
	if detectsRaces() {
		acquireHook(unsafe.Pointer(object))
	}
}

// enterDescriptor is enterSimulator for an operation on something that stands for a file descriptor.
func enterDescriptor[T any](descriptor *T) {
	raceRelease(descriptor)
	enterSimulator()
}

func leaveDescriptor[T any](descriptor *T) {
	leaveSimulator()
	raceAcquire(descriptor)
}

// beforeWrite tells the detector what syscall.Write would. The buffer counts only outside the simulator.
func beforeWrite(sent []byte) {
	if detectsRaces() {
		accessHook(sent, false)
		raceRelease(ioSync)
	}
}

// afterRead is like beforeWrite, for syscall.Read.
func afterRead(received []byte) {
	if detectsRaces() {
		raceAcquire(ioSync)
		accessHook(received, true)
	}
}

// afterCancel orders the caller after whoever may have canceled the context while the caller waited inside the simulator.
func afterCancel(ctx context.Context) {
	if detectsRaces() {
		_ = ctx.Err() // only its synchronization matters
	}
}

// sendingTime is how long after its start a request counts as written to its connection. Code takes no virtual time, so with
// 0 each reconcile would be ordered before the next event, and two workers could never race. The time must be shorter than
// the latency of a suite's requests, so that a request happens before all its effects.
const sendingTime = time.Millisecond

// unsentRequests holds the requests whose sendingTime has not passed, oldest first. Only the run loop uses it.
type unsentRequests []unsentRequest

type unsentRequest struct {
	exchange *exchange
	sentAt   time.Time
}

// add takes a request whose sender has called raceRelease on the exchange.
func (u *unsentRequests) add(x *exchange) {
	if detectsRaces() {
		*u = append(*u, unsentRequest{x, time.Now().Add(sendingTime)})
	}
}

// sendDue must be called before anything from the engine reaches the suite.
func (u *unsentRequests) sendDue() {
	for len(*u) > 0 && !(*u)[0].sentAt.After(time.Now()) {
		raceAcquire((*u)[0].exchange)
		raceRelease(ioSync)
		*u = (*u)[1:]
	}
}
