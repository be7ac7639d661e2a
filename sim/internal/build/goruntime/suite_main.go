package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// The hooks of suiteMain are nil unless package suite/testbinary sets them.
var suiteMain = &patch.Patch{
	Name:      "suite-main",
	Purpose:   "runs a whole test binary in a bubble, from the initialization of its packages to its exit",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/proc.go", "main").Replace(`doInit(m.inittasks)`, `doEarlyInit(m.inittasks)`),
		patch.Func("runtime/proc.go", "main").Replace(`fn := main_main`, `fn := mainOrHook()`),
	},
	Adds: added("runtime/vmreplay_suite.go"),
}
