package fsnotify

import "unsafe"

// These variables are nil without the patched runtime.

//go:linkname enterSimulator runtime.vmreplayEnterSimulator
var enterSimulator func()

//go:linkname leaveSimulator runtime.vmreplayLeaveSimulator
var leaveSimulator func()

//go:linkname raceRelease runtime.vmreplayRelease
var raceRelease func(address unsafe.Pointer)

//go:linkname raceAcquire runtime.vmreplayAcquire
var raceAcquire func(address unsafe.Pointer)

//go:linkname ioSync syscall.vmreplayIOSync
var ioSync *int64

// lock locks mu inside the simulator, where no stall can hold it. The race detector sees a lock for each watcher instead, as
// in the library.
func (w *Watcher) lock() {
	if enterSimulator != nil {
		enterSimulator()
	}
	mu.Lock()
}

func (w *Watcher) unlock() {
	if leaveSimulator != nil {
		raceAcquire(unsafe.Pointer(w))
		raceRelease(unsafe.Pointer(w))
		defer leaveSimulator()
	}
	mu.Unlock()
}

// orderAfterWrites gives the race detector the order that the library's read from the kernel would.
func orderAfterWrites() {
	if raceAcquire != nil {
		raceAcquire(unsafe.Pointer(ioSync))
	}
}
