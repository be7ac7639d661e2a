package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// The hooks of suiteMain are nil unless package suite/testbinary sets them.
var suiteMain = &patch.Patch{
	Name:      "suite-main",
	Purpose:   "runs a whole test binary in a bubble, from the initialization of its packages to its exit, and reports the variables that it sets or lists",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/proc.go", "main").Replace(`doInit(m.inittasks)`, `doEarlyInit(m.inittasks)`),
		patch.Func("runtime/proc.go", "main").Replace(`fn := main_main`, `fn := mainOrHook()`),
		patch.Func("syscall/env_unix.go", "Setenv").Prepend(`
			if vmreplaySetenv != nil {
				vmreplaySetenv(key, value)
			}`),
		patch.Func("syscall/env_unix.go", "Environ").Prepend(`
			if vmreplayEnviron != nil {
				vmreplayEnviron()
			}`),
	},
	Adds: added("runtime/vmreplay_suite.go", "syscall/vmreplay_suite.go"),
}
