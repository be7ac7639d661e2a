// Package patched links to the functions of the patched Go runtime that all hooks need: the border between the suite and the
// simulator, the IDs of goroutines, and the suite's clock. With stock Go they are nil.
package patched

import "unsafe"

// Between a call of EnterSimulator and one of LeaveSimulator, a goroutine runs vmreplay's code and not the suite's. It passes
// no synchronization point, and the race detector sees nothing of it. The goroutines that it starts stay in the simulator.
//
// Each hook must enter the simulator before it changes shared state, and leave it around a call of the user's code.

// EnterSimulator begins a stretch of vmreplay's code. Such stretches may nest.
//
//go:linkname EnterSimulator runtime.vmreplayEnterSimulator
var EnterSimulator func()

// LeaveSimulator ends the innermost stretch.
//
//go:linkname LeaveSimulator runtime.vmreplayLeaveSimulator
var LeaveSimulator func()

// InSimulator reports whether the caller is in such a stretch.
//
//go:linkname InSimulator runtime.vmreplayInSimulator
var InSimulator func() bool

// For the race detector, each RaceRelease of an address happens before each later RaceAcquire of it, also in the simulator.

// RaceRelease publishes what the caller has done so far.
//
//go:linkname RaceRelease runtime.vmreplayRelease
var RaceRelease func(address unsafe.Pointer)

// RaceAcquire receives what has been published at an address.
//
//go:linkname RaceAcquire runtime.vmreplayAcquire
var RaceAcquire func(address unsafe.Pointer)

// AsSimulator calls f inside the simulator.
func AsSimulator(f func()) {
	EnterSimulator()
	defer LeaveSimulator()
	f()
}

// AsSuite undoes one call of EnterSimulator while it calls f.
func AsSuite(f func()) {
	LeaveSimulator()
	defer EnterSimulator()
	f()
}
