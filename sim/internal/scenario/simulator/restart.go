package simulator

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// These constants model the kubelet's crash-loop back-off. The first restart is almost immediate, later
// delays double, and the back-off resets once a process has run for backoffReset.
const (
	firstRestart  = time.Second
	secondRestart = 10 * time.Second
	maxRestart    = 5 * time.Minute
	backoffReset  = 10 * time.Minute
)

// An exitHistory tracks the consecutive exits of one process.
type exitHistory struct {
	count        int
	first        run.Exit      // the first of the consecutive exits
	last         time.Duration // the time of the last exit
	restartDelay time.Duration // the delay before the restart; 0 if there is none
}

// exited restarts a process that exited on its own, and drops its pending requests and watches.
func (w *SimulatedCluster) exited(process, text string) {
	now := w.Engine.Elapsed()
	e := w.exitHistories[process]
	if e == nil || now-e.last-e.restartDelay >= backoffReset {
		e = &exitHistory{first: run.Exit{Process: process, At: now, Reason: text, LastWords: w.lastWords(process)}}
		w.exitHistories[process] = e
	}
	after := firstRestart
	if e.count > 0 {
		after = min(secondRestart<<min(e.count-1, 10), maxRestart)
	}
	if text != election.ErrDeposed.Error() && !w.lostLease(process, now) && !w.Engine.APIDown() { // exiting after losing the leader election, or without an API server, is correct
		e.count++
	}
	e.last, e.restartDelay = now, after
	if err := w.kill(process, after); err != nil {
		e.restartDelay = 0 // this cluster component cannot be restarted
	}
}
