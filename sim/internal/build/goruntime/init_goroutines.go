package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var initGoroutines = &patch.Patch{
	Name:      "init-goroutines",
	Purpose:   "lets a goroutine that an init function has started join the bubble",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`fromInit bool`),
		patch.Func("runtime/proc.go", "newproc1").Statement("newg.startpc =").
			After(`newg.fromInit = (!userMainStarted || callergp.fromInit) && !isSystemGoroutine(newg, false)`),
		patch.Func("runtime/proc.go", "ready").Prepend(`adoptWoken(gp)`),
		patch.Func("runtime/chan.go", "chansend").Prepend(`adoptUserOf(c)`),
		patch.Func("runtime/chan.go", "chanrecv").Prepend(`adoptUserOf(c)`),
		patch.Func("runtime/chan.go", "closechan").Prepend(`adoptUserOf(c)`),
		patch.Func("runtime/select.go", "selectgo").Statement("if cas.c.bubble != nil").Prepend(`adoptUserOf(cas.c)`),
	},
	Adds: added("runtime/vmreplay_adopt.go"),
}
