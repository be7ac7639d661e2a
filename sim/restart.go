package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// How long kubelet takes to start a program again that ended: the first time at once, then
// each time twice as long. Who ran for long begins anew.
const (
	firstRestart  = time.Second
	secondRestart = 10 * time.Second
	lastRestart   = 5 * time.Minute
	runsWell      = 10 * time.Minute
)

// manyEnds of a process by itself in a row are no accident.
const manyEnds = 3

// endings are how often a process ended by itself, in a row.
type endings struct {
	count int
	first Exit          // when and why, for people
	last  time.Duration // when
	back  time.Duration // how long after that it starts again; 0 means never
}

// exited starts a process again that ended by itself. Whatever it was at ends with it.
func (w *World) exited(process, text string) {
	now := w.Engine.Elapsed()
	e := w.ended[process]
	if e == nil || now-e.last-e.back >= runsWell {
		e = &endings{first: Exit{Process: process, At: now, Reason: text}}
		w.ended[process] = e
	}
	after := firstRestart
	if e.count > 0 {
		after = min(secondRestart<<min(e.count-1, 10), lastRestart)
	}
	if text != election.ErrDeposed.Error() { // else it did what it should
		e.count++
	}
	e.last, e.back = now, after
	if err := w.kill(process, after); err != nil {
		e.back = 0 // a part of the cluster that nobody starts
	}
}

// exits returns the process that panicked, if any, and those that exited and did not recover.
func (w *World) exits() []Exit {
	var all []Exit
	end := w.Engine.Trace().End
	if stop := w.Engine.Stopped(); stop.Cause == engine.StopPanic {
		all = append(all, panicExit(stop, end))
	}
	for _, process := range slices.Sorted(maps.Keys(w.ended)) {
		e := w.ended[process]
		recovered := e.back > 0 && end-e.last > e.back
		if e.count >= manyEnds || e.count > 0 && !recovered {
			exit := e.first
			exit.Count, exit.Last = e.count, e.last
			all = append(all, exit)
		}
	}
	return all
}
