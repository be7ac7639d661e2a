package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var blockedGoroutines = &patch.Patch{
	Name:      "blocked-goroutines",
	Purpose:   "records what each goroutine of a suite waits for and who holds each lock, so that a deadlock can be explained",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`
			serial uint64
			parkedAt int64
			awaited uintptr`),
		patch.Func("runtime/proc.go", "newproc1").Statement("newg.gopc =").After(`numberGoroutine(newg)`),
		patch.Func("runtime/proc.go", "park_m").Statement("bubble.incActive()").After(`gp.parkedAt = bubble.outermost().now`),
		patch.Func("runtime/sema.go", "semacquire1").Statement("root.queue(").Before(`gp.awaited = ownerOfSemaphore(addr, reason)`),

		// The writer of an RWMutex holds its Mutex, also while it waits for the readers.
		patch.Func("sync/mutex.go", "Mutex.Lock").Statement("m.mu.Lock()").After(`m.taken(exclusively)`),
		patch.Func("sync/mutex.go", "Mutex.TryLock").Replace(`m.mu.TryLock()`, `m.takenIf(m.mu.TryLock())`),
		patch.Func("sync/mutex.go", "Mutex.Unlock").Prepend(`m.released(exclusively)`),
		patch.Func("sync/rwmutex.go", "RWMutex.RLock").Statement("if rw.readerCount.Add(").After(`rw.w.taken(forReading)`),
		patch.Func("sync/rwmutex.go", "RWMutex.TryRLock").Statement("return true").Before(`rw.w.taken(forReading)`),
		patch.Func("sync/rwmutex.go", "RWMutex.RUnlock").Prepend(`rw.w.released(forReading)`),
	},
	Adds: added(
		"runtime/vmreplay_blocked.go",
		"runtime/vmreplay_holders.go",
		"sync/vmreplay_holders.go",
	),
}
