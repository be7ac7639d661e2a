package machine

import (
	"slices"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

// stackOfGoroutine is like runtime.Callers, for a blocked goroutine.
//
//go:linkname stackOfGoroutine runtime.vmreplayStackOf
var stackOfGoroutine func(handle unsafe.Pointer, pcs []uintptr) int

// ownTimers holds the IDs of the latest timers that the user's code has set. It is a ring, because a loop may set a timer in each
// pass. A timer that has left the ring waits for a slow program, as that of a library does.
var ownTimers struct {
	ids  [256]*int64
	next int
}

// heldOwnTimers grows whenever a search keeps a timer of the user's code waiting although it is due. A search does that for a
// quick program, because its runs must not depend on whether the program or the timer comes first.
var heldOwnTimers int

// HeldOwnTimers returns a number that grows while a program outruns a timer which would have fired in a plain run.
func HeldOwnTimers() int { return heldOwnTimers }

// NoteOwnTimer takes the ID of a timer or ticker that the user's code has set. In a plain run, it fires on time even while a
// quick program runs.
func NoteOwnTimer(id *int64) {
	ownTimers.ids[ownTimers.next] = id
	ownTimers.next = (ownTimers.next + 1) % len(ownTimers.ids)
}

// isOwnTimer reports whether the user's code has set a timer, or sleeps until it fires.
func isOwnTimer(t bubble.PendingTimer) bool {
	switch {
	case t.Kind == bubble.EngineTimer:
		return false
	case t.Sleeper != nil:
		return sleepsInOwnCode(t.Sleeper)
	}
	return slices.Contains(ownTimers.ids[:], t.ID)
}

// sleepsInOwnCode reports whether the user's code has called time.Sleep on a sleeping goroutine.
func sleepsInOwnCode(goroutine unsafe.Pointer) bool {
	if stackOfGoroutine == nil { // the patch does not fit this Go
		return false
	}
	var pcs [8]uintptr
	isCallerOfSleep := false
	for _, pc := range pcs[:stackOfGoroutine(goroutine, pcs[:])] {
		for _, f := range stacks.CachedFramesOf(pc) {
			if isCallerOfSleep {
				return stacks.IsWrittenByUser(f)
			}
			isCallerOfSleep = f.Function == "time.Sleep"
		}
	}
	return false
}
