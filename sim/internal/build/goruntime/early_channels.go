package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// Programs use the channels of earlyChannels to mean "never" or "the process is exiting".
var earlyChannels = &patch.Patch{
	Name:      "early-channels",
	Purpose:   "lets virtual time advance while a goroutine waits for a channel that was created before main",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/chan.go", "hchan").AddFields(`preMain bool`),
		patch.Func("runtime/chan.go", "makechan").Statement("c.elemtype =").
			After(`c.preMain = simulated && (!userMainStarted || getg().fromInit && getg().bubble == nil)`),
		// At this statement, all packages have been initialized.
		patch.Func("runtime/proc.go", "main").Statement("inittrace.active = false").After(`
			userMainStarted = true
			getg().fromInit = false`),
		patch.Func("runtime/chan.go", "chansend").Statement("if c.bubble != nil { reason =").
			Replace(`c.bubble != nil`, `blocksDurably(c)`),
		patch.Func("runtime/chan.go", "chanrecv").Statement("if c.bubble != nil { reason =").
			Replace(`c.bubble != nil`, `blocksDurably(c)`),
		patch.Func("runtime/select.go", "selectgo").Statement("if cas.c.bubble != nil").Replace(`else`, `; if !blocksDurably(cas.c)`),
	},
}
