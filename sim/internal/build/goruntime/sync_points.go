package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var syncPoints = &patch.Patch{
	Name:      "sync-points",
	Purpose:   "lets a search stall a suite's goroutine where it synchronizes, and keeps a busy goroutine from stopping the clock",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`
			simulatorDepth int32
			syncPoints uint32
			hasParked bool
			childStall int64
			lateStart lateStart`),

		patch.Func("sync/mutex.go", "Mutex.Lock").Prepend(`m.lockPoint()`),
		patch.Func("sync/mutex.go", "Mutex.TryLock").Prepend(`m.lockPoint()`),
		patch.Func("sync/rwmutex.go", "RWMutex.RLock").Prepend(`rw.w.lockPoint()`),
		patch.Func("sync/rwmutex.go", "RWMutex.TryRLock").Prepend(`rw.w.lockPoint()`),
		patch.Func("sync/waitgroup.go", "WaitGroup.Add").Prepend(`syncPoint(syncSignal, unsafe.Pointer(wg))`),
		patch.Func("sync/waitgroup.go", "WaitGroup.Wait").Prepend(`syncPoint(syncWait, unsafe.Pointer(wg))`),
		patch.Func("sync/cond.go", "Cond.Wait").Prepend(`syncPoint(syncWait, unsafe.Pointer(c))`),
		patch.Func("sync/cond.go", "Cond.Signal").Prepend(`syncPoint(syncSignal, unsafe.Pointer(c))`),
		patch.Func("sync/cond.go", "Cond.Broadcast").Prepend(`syncPoint(syncSignal, unsafe.Pointer(c))`),

		patch.Func("runtime/chan.go", "chansend").Prepend(`syncPoint(syncSend, unsafe.Pointer(c))`),
		patch.Func("runtime/chan.go", "chanrecv").Prepend(`syncPoint(syncReceive, unsafe.Pointer(c))`),
		patch.Func("runtime/chan.go", "chanrecv").Statement("releaseSudog(").After(`resumePoint()`),
		patch.Func("runtime/chan.go", "closechan").Prepend(`syncPoint(syncClose, unsafe.Pointer(c))`),
		patch.Func("runtime/select.go", "selectgo").Prepend(`selectPoint(cas0, nsends+nrecvs)`),
		patch.Func("runtime/select.go", "selectgo").Statement("retc:").Prepend(`resumePoint()`),
		patch.Func("runtime/time.go", "timeSleep").Prepend(`syncPoint(syncSleep, nil)`),
		patch.Func("runtime/proc.go", "Gosched").Prepend(`syncPoint(syncSleep, nil)`),

		patch.Func("runtime/proc.go", "newproc").Prepend(`startPoint()`),
		patch.Func("runtime/proc.go", "newproc").Statement("systemstack(").After(`syncPoint(syncSpawn, nil)`),
		patch.Func("runtime/proc.go", "newproc1").Statement("gostartcallfn(").Replace(`fn`, `entryOf(newg, callergp, fn)`),

		// How often these functions synchronize depends on the garbage collector, so they must have no points.
		patch.Func("runtime/proc.go", "exitsyscall").Replace(`Gosched()`, `mcall(gosched_m)`),
		patch.Func("sync/pool.go", "Pool.pinSlow").ReplaceAll(`allPoolsMu`, `allPoolsMu.mu`),
		patch.Func("runtime/mgc.go", "GC").Prepend(`
			enterSimulator()
			defer leaveSimulator()`),

		// The timers of a test show how long a stall may be.
		patch.Struct("runtime/time.go", "timer").AddFields(`firedAt int64`),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Prepend(`t.firedAt = now`),
		patch.Func("runtime/time.go", "newTimer").Statement("t.modify(").Before(`when = reportTimer(&t.timer, when, period)`),
		patch.Func("runtime/time.go", "resetTimer").Prepend(`when = reportTimer(&t.timer, when, period)`),
	},
	Adds: added(
		"runtime/vmreplay_simulator.go",
		"runtime/vmreplay_sync.go",
		"sync/vmreplay.go",
	),
}
