package world

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/election"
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
