package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var goroutineTurns = &patch.Patch{
	Name:      "goroutine-turns",
	Purpose:   "runs one goroutine of a bubble at a time, until it blocks, yields or exits",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/synctest.go", "synctestBubble").AddFields(`turn *turn`),
		patch.Struct("runtime/runtime2.go", "g").AddFields(`selects uint32`),

		// Each way to run a goroutine asks whether that goroutine has the turn.
		patch.Func("runtime/proc.go", "runqput").Prepend(`
			gp = admitByTurn(gp)
			if gp == nil {
				return
			}`),
		patch.Func("runtime/proc.go", "schedule").Statement("if mp.spinning { resetspinning()").After(`
			gp = admitByTurn(gp)
			if gp == nil {
				goto top
			}`),

		// A goroutine that parks passes the turn on. The first call of decActive is for a goroutine that resumes at once
		// instead.
		patch.Func("runtime/proc.go", "park_m").Statement("bubble.incActive()").After(`bubble.turn.beginWait(gp)`),
		patch.Func("runtime/proc.go", "park_m").NthStatement(1, 2, "bubble.decActive()").After(`bubble.turn.assign(gp)`),
		patch.Func("runtime/proc.go", "park_m").NthStatement(2, 2, "bubble.decActive()").After(`bubble.turn.passOn(mp.p.ptr())`),
		// A goroutine that exits passes the turn on when it is dead, but still has its bubble.
		patch.Func("runtime/proc.go", "gdestroy").Statement("gcController.addScannableStack(").Before(`
			if gp.bubble != nil {
				gp.bubble.turn.release(gp, pp)
			}`),
		// A goroutine that yields passes the turn on before it is queued again.
		patch.Func("runtime/proc.go", "gosched_m").Prepend(`yieldTurn(gp)`),
		patch.Func("runtime/proc.go", "goyield_m").Statement("runqput(").Before(`yieldTurn(gp)`),
		patch.Func("runtime/select.go", "selectgo").Statement("retc:").Prepend(`afterSelect()`),
		// A coroutine hands the turn directly to its partner.
		patch.Func("runtime/coro.go", "coroswitch_m").Statement("bubble.incActive()").After(`bubble.turn.giveUp(gp)`),
		patch.Func("runtime/coro.go", "coroswitch_m").Statement("setGNoWB(&mp.curg, gnext)").Before(`
			if bubble != nil {
				bubble.turn.assign(gnext)
			}`),

		// A goroutine keeps the turn while it assists the garbage collector or waits for the runtime, because both follow real
		// time.
		patch.Func("runtime/mgcmark.go", "gcAssistAlloc").Statement("if gp.preempt").Replace(`Gosched()`, `yieldProcessor()`),
		patch.Func("runtime/sema.go", "semacquire").Replace(`waitReasonSemacquire`, `runtimeWaitReason()`),
		// Other goroutines run while one waits for a started program.
		patch.Func("os/exec_unix.go", "Process.wait").Prepend(`defer withoutTurn()()`),
		// A stack dump shows which goroutine has the turn.
		patch.Func("runtime/traceback.go", "goroutineheader").Statement(`print(", synctest bubble "`).After(`printTurn(gp)`),
	},
	Adds: added(
		"runtime/vmreplay_turn.go",
		"os/vmreplay.go",
	),
}
