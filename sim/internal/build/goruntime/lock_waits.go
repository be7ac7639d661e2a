package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var lockWaits = &patch.Patch{
	Name:      "lock-waits",
	Purpose:   "lets virtual time advance while a goroutine waits for a lock that is held in its own bubble",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		// A held mutex carries the mark of its holder's bubble in its semaphore.
		patch.Func("internal/sync/mutex.go", "Mutex.Lock").Statement("if atomic.CompareAndSwapInt32(").Prepend(`m.markHeld()`),
		patch.Func("internal/sync/mutex.go", "Mutex.TryLock").Statement("return true").Before(`m.markHeld()`),
		patch.Func("internal/sync/mutex.go", "Mutex.lockSlow").Statement("if race.Enabled").After(`m.markHeld()`),
		patch.Func("internal/sync/mutex.go", "Mutex.Unlock").Prepend(`m.unmark()`),
		patch.Func("runtime/sema.go", "cansemacquire").Replace(`v == 0`, `withoutMark(v) == 0`),
		patch.Func("runtime/sema.go", "semacquire1").Statement("goparkunlock(").Replace(`reason`, `lockWaitReason(addr, reason)`),
		// A mutex enters starvation mode after a millisecond of virtual time, not of real time.
		patch.Func("runtime/sema.go", "internal_sync_nanotime").Prepend(`
			if gp := getg(); gp.isSimulated() {
				return gp.bubble.now
			}`),
	},
	Adds: added("internal/sync/vmreplay.go"),
}
