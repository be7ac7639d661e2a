package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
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
	first string        // when and why, for people
	last  time.Duration // when
	back  time.Duration // how long after that it starts again; 0 means never
}

// exited starts a process again that ended by itself. Whatever it was at ends with it.
func (w *World) exited(process, text string) {
	now := w.Engine.Elapsed()
	e := w.ended[process]
	if e == nil || now-e.last-e.back >= runsWell {
		e = &endings{first: fmt.Sprintf("%s ended by itself at %v: %s", process, now, cmp.Or(text, "no error"))}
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

// exits lists the processes that ended by themselves, and did not come back for good.
func (w *World) exits() []string {
	var all []string
	for _, process := range slices.Sorted(maps.Keys(w.ended)) {
		e := w.ended[process]
		well := e.back > 0 && w.Engine.Trace().End-e.last > e.back
		switch {
		case e.count >= manyEnds:
			all = append(all, fmt.Sprintf("%s\nand %d times more, the last time at %v, as often as it was started again", e.first, e.count-1, e.last))
		case e.count > 0 && !well:
			all = append(all, e.first)
		}
	}
	return all
}
