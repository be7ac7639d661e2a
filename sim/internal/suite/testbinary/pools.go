package testbinary

import (
	"runtime"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

//go:linkname putHook sync.vmreplayPut
var putHook func(state *unsafe.Pointer, item any)

//go:linkname getHook sync.vmreplayGet
var getHook func(state *unsafe.Pointer) any

// maxPooled bounds a pool, which the garbage collector does not empty.
const maxPooled = 64

// A pool is the content of a sync.Pool in a suite that was built with -race.
//
// A stock Pool orders the goroutines that use it, depending on addresses, on the garbage collector and on chance, so a report
// would come and go. Here the pools of libraries keep nothing, and two calls of fmt.Sprint therefore hide no race. The user's
// own pools keep their items, so that a use after Put is reported.
type pool struct {
	keepsItems bool
	items      []*any
}

func installPools() {
	putHook = putInPool
	getHook = getFromPool
}

func usesPools() bool { return patched.Goroutine() != 0 && !patched.InSimulator() }

func putInPool(state *unsafe.Pointer, item any) {
	if !usesPools() {
		return
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if *state == nil {
		var pcs [1]uintptr
		runtime.Callers(3, pcs[:]) // skips Callers, this function and Put
		caller := stacks.FramesOf(pcs[:])[0]
		*state = unsafe.Pointer(&pool{keepsItems: stacks.IsWrittenByUser(caller)})
	}
	p := (*pool)(*state)
	if p.keepsItems && len(p.items) < maxPooled {
		kept := item
		patched.RaceRelease(unsafe.Pointer(&kept))
		p.items = append(p.items, &kept)
	}
}

func getFromPool(state *unsafe.Pointer) any {
	p := (*pool)(*state)
	if !usesPools() || p == nil || len(p.items) == 0 {
		return nil
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	last := len(p.items) - 1
	kept := p.items[last]
	p.items = p.items[:last]
	patched.RaceAcquire(unsafe.Pointer(kept))
	return *kept
}
