package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var raceDetector = &patch.Patch{
	Name:      "race-detector",
	Purpose:   "tells the simulator's goroutines from a suite's, and shows the race detector only the suite",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`
			ofSimulator bool
			firingTimer uintptr`),
		patch.Func("runtime/proc.go", "newproc1").Statement("if raceenabled").After(`
			inheritSimulator(newg, callergp)
			orderAfterFunc(newg, callergp)`),
		// The goroutine of time.AfterFunc is started on the system stack, and belongs to whoever has created the timer.
		patch.Struct("runtime/time.go", "timer").AddFields(`simulatorDepth int32`),
		patch.Func("runtime/time.go", "newTimer").Statement("t.modify(").Before(`t.simulatorDepth = getg().simulatorDepth`),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Prepend(`getg().simulatorDepth = t.simulatorDepth`),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Statement("f(arg,").Before(`
			if t.simulatorDepth > 0 {
				hideFromDetector(getg().racectx)
			}`),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Statement("f(arg,").After(`
			if t.simulatorDepth > 0 {
				showToDetector(getg().racectx)
			}`),

		// A suite's timers need a race context of their own. Only some releases, such as 1.26.8, give one to each bubble.
		firesTimersWith(`tsLocal = &bubble.timers`).Or(
			patch.Func("runtime/time.go", "timer.unlockAndRun").Statement("tsLocal :=").After(`
				if bubble != nil && bubble == suiteBubble {
					tsLocal = &bubble.timers
				}`)),
		firesTimersWith(`gp.racectx = bubble.timers.raceCtx`).Or(
			patch.Func("runtime/time.go", "timer.unlockAndRun").Statement("gp.racectx = gp.m.p").After(`
				if bubble != nil && bubble == suiteBubble {
					gp.racectx = bubble.timers.raceCtx
				}`)),
		patch.Func("runtime/time.go", "timer.unlockAndRun").Statement("raceacquirectx(").Before(`separateTimer(t, bubble)`),
		patch.Func("runtime/chan.go", "racenotify").Prepend(`orderTimerChannel(c, sg)`),

		// The detector asks for the names of functions only when it writes a report.
		patch.Func("runtime/race.go", "raceSymbolizeCode").Prepend(`hasNewRace = true`),
		patch.Func("runtime/proc.go", "goexit1").Prepend(`announceRace()`),
		patch.Func("runtime/panic.go", "gopanic").Prepend(`announceRace()`),
		patch.Func("runtime/race.go", "RaceErrors").Prepend(`
			if vmreplayOnRace != nil {
				return 0
			}`),

		// With -race, the scheduler and sync.Pool draw random numbers, which must not be the program's.
		patch.Func("runtime/proc.go", "runqput").Replace(`randn(`, `cheaprandn(`),
		patch.Struct("sync/pool.go", "Pool").AddFields(`hookState unsafe.Pointer`),
		patch.Func("sync/pool.go", "Pool.Put").Statement("if x == nil").After(`
			if race.Enabled && vmreplayPut != nil {
				vmreplayPut(&p.hookState, x)
				return
			}`),
		patch.Func("sync/pool.go", "Pool.Get").Prepend(`
			if race.Enabled && vmreplayGet != nil {
				return p.getFromHook()
			}`),
	},
	Adds: added(
		"runtime/vmreplay_detector.go",
		"runtime/vmreplay_race.go",
		"runtime/vmreplay_norace.go",
		"sync/vmreplay_pool.go",
		"syscall/vmreplay_detector.go",
	),
}

// firesTimersWith matches if the function that fires a timer has some code, and changes nothing.
func firesTimersWith(code string) patch.SourceEdit {
	return patch.Func("runtime/time.go", "timer.unlockAndRun").Replace(code, code)
}
