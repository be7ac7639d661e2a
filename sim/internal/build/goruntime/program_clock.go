package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var programClock = &patch.Patch{
	Name:      "program-clock",
	Purpose:   "advances the clock for a goroutine that busy-waits on it, and gives a suite a clock that ticks and that a search can set",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/synctest.go", "synctestBubble").AddFields(`clock programClock`),
		patch.Func("runtime/time.go", "time_runtimeNow").Statement("sec = bubble.now").Before(`now := reportReading(bubble.read())`),
		patch.Func("runtime/time.go", "time_runtimeNow").ReplaceAll(`bubble.now`, `now`),
		patch.Func("runtime/time.go", "time_runtimeNano").Replace(`gp.bubble.now`, `gp.bubble.lastRead()`),
		patch.Func("runtime/time.go", "timeSleep").Replace(`bubble.now`, `bubble.lastRead()`),
		patch.Func("runtime/time.go", "timer.modify").Statement("if period < 0").After(`
			if t.isFake {
				when, period = getg().bubble.timerTimes(when, period)
			}`),
		patch.Func("runtime/synctest.go", "synctestRun").Replace(`bubble.now = next`, `bubble.advance(next)`),
	},
	Adds: added("runtime/vmreplay_clock.go"),
}
