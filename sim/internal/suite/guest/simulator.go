package guest

import "unsafe"

// Between a call of enterSimulator and one of leaveSimulator, a goroutine runs vmreplay's code and not the suite's. It passes
// no synchronization point, and the race detector sees nothing of it. The goroutines that it starts stay in the simulator.
//
// Each hook must enter the simulator before it changes shared state, and leave it around a call of the user's code.

//go:linkname enterSimulator runtime.vmreplayEnterSimulator
var enterSimulator func()

//go:linkname leaveSimulator runtime.vmreplayLeaveSimulator
var leaveSimulator func()

//go:linkname inSimulator runtime.vmreplayInSimulator
var inSimulator func() bool

// For the race detector, each raceRelease of an address happens before each later raceAcquire of it, also in the simulator.

//go:linkname raceRelease runtime.vmreplayRelease
var raceRelease func(address unsafe.Pointer)

//go:linkname raceAcquire runtime.vmreplayAcquire
var raceAcquire func(address unsafe.Pointer)

// asSimulator calls f inside the simulator.
func asSimulator(f func()) {
	enterSimulator()
	defer leaveSimulator()
	f()
}

// asSuite undoes one call of enterSimulator while it calls f.
func asSuite(f func()) {
	leaveSimulator()
	defer enterSimulator()
	f()
}
