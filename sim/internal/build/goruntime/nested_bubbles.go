package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var nestedBubbles = &patch.Patch{
	Name:      "nested-bubbles",
	Purpose:   "lets a test of a suite call synctest.Test, whose bubble follows the rules of stock Go",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/synctest.go", "synctestBubble").AddFields(`outer *synctestBubble`),
		patch.Func("runtime/synctest.go", "synctestRun").Prepend(`
			outer := getg().bubble
			if inSuite() {
				defer moveTo(moveTo(membership{}))
			}`),
		patch.Func("runtime/synctest.go", "synctestRun").Statement("bubble := &synctestBubble").After(`bubble.nestIn(outer)`),

		// The outer bubble is active while the nested one is.
		patch.Func("runtime/synctest.go", "synctestBubble.incActive").Prepend(`
			if bubble.outer != nil {
				bubble.outer.incActive()
			}`),
		patch.Func("runtime/synctest.go", "synctestBubble.decActive").Rename("decOwnActive"),
		patch.Func("runtime/synctest.go", "synctestBubble.changegstatus").Rename("changeOwnStatus"),
		patch.Func("runtime/synctest.go", "synctestBubble.changegstatus").
			ReplaceAll(`gp.waitreason.isIdleInSynctest()`, `bubble.isIdle(gp)`),

		// A timer keeps the clock of its channel, whichever bubble waits for it.
		patch.Func("runtime/time.go", "timer.maybeAdd").Statement("ts = &bubble.timers").Before(`
			if t.isChan && bubble.outer != nil {
				bubble = t.hchan().bubble
			}`),
		patch.Func("runtime/time.go", "timer.maybeRunChan").Replace(`getg().bubble.now`, `c.bubble.now`),

		// A nested bubble may use what belongs to the outer one.
		patch.File("runtime/chan.go").ReplaceAll(`getg().bubble != c.bubble`, `!isWithin(c.bubble)`),
		patch.File("runtime/select.go").ReplaceAll(`getg().bubble != cas.c.bubble`, `!isWithin(cas.c.bubble)`),
		patch.File("runtime/sema.go").ReplaceAll(`getg().bubble != s.g.bubble`, `!isWithin(s.g.bubble)`),
		patch.File("runtime/time.go").ReplaceAll(`getg().bubble != c.bubble`, `!isWithin(c.bubble)`),
		patch.File("runtime/time.go").ReplaceAll(`c.bubble != getg().bubble`, `!isWithin(c.bubble)`),
	},
	Adds: added("runtime/vmreplay_nested.go"),
}
