package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var crashReports = &patch.Patch{
	Name:      "crash-reports",
	Purpose:   "reports the panic or the fatal error that ends a suite, on the goroutine that has caused it",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/panic.go", "gopanic").Statement("preprintpanics(").Before(`reportCrash("panic", e)`),
		// The runtime's own fatal errors occur in states in which no other code may run.
		patch.Func("runtime/panic.go", "sync_fatal").Prepend(`reportCrash("fatal error", s)`),
		patch.Func("runtime/panic.go", "internal_sync_fatal").Prepend(`reportCrash("fatal error", s)`),
		patch.Func("runtime/panic.go", "maps_fatal").Prepend(`reportCrash("fatal error", s)`),
	},
	Adds: added("runtime/vmreplay_crash.go"),
}
