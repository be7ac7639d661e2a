package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var testScopes = &patch.Patch{
	Name:      "test-scopes",
	Purpose:   "records which test each goroutine of a suite works for, and gives a test random choices of its own",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`scope testScope`),
		patch.Func("runtime/proc.go", "newproc1").Statement("newg.gopc =").After(`newg.scope = callergp.scope`),
		// The goroutine of time.AfterFunc is started on the system stack, and works for the test that has set the timer.
		patch.Struct("runtime/time.go", "timer").AddFields(`scope testScope`),
		patch.Func("runtime/time.go", "newTimer").Statement("t.modify(").Before(`t.scope = getg().scope`),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Prepend(`getg().scope = t.scope`),
	},
	Adds: added("runtime/vmreplay_scope.go"),
}
