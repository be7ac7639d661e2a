package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var finalizers = &patch.Patch{
	Name:      "finalizers",
	Purpose:   "runs a suite's finalizers and cleanups in its bubble, and only when the suite calls runtime.GC",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		// Both functions may start a goroutine of the runtime, which must not be a synchronization point.
		patch.Func("runtime/mfinal.go", "SetFinalizer").Prepend(`
			if inSuite() && finalizer != nil {
				enterSimulator()
				defer leaveSimulator()
				enqueue := postponed(finalizer)
				if enqueue == nil {
					return
				}
				finalizer = enqueue
			}`),
		patch.Func("runtime/mcleanup.go", "AddCleanup").Prepend(`
			if inSuite() {
				enterSimulator()
				defer leaveSimulator()
				enqueue := postponed(cleanup)
				if enqueue == nil {
					return Cleanup{}
				}
				cleanup = func(argument S) { enqueue(argument) }
			}`),
		patch.Func("runtime/mgc.go", "GC").Statement("releasem(").After(`reportCollection()`),
	},
	Adds: added("runtime/vmreplay_finalizers.go"),
}
