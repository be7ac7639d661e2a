package probing

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// moment is the shortest pause of a probe.
const moment = time.Millisecond

// A patience says when a wait for idle controllers ends: once no object has changed for the time quiet, or else at the limit.
type patience struct{ quiet, limit time.Duration }

var (
	settling = patience{quiet: 500 * time.Millisecond, limit: 5 * time.Second}
	// lingering outlasts the tickers with which some controllers poll, which no work queue shows.
	lingering        = patience{quiet: 2 * time.Minute, limit: 5 * time.Minute}
	betweenDeletions = patience{quiet: 10 * time.Second, limit: 30 * time.Second}
	// outlasting exceeds 1,000 s, which is the longest back-off of the default rate limiter.
	outlasting = patience{quiet: 20 * time.Minute, limit: 25 * time.Minute}
)

// Virtual time cannot skip the work of a controller that requeues often. A wait therefore also ends after maxFutile reconciles
// in a row that change nothing, or after maxReconciles of any sort.
const (
	maxFutile     = 100
	maxReconciles = 1000
)

// An activity says how busy the controllers have been since the start of a wait.
type activity struct {
	began, lastChange time.Duration
	// running holds the reconciles in progress.
	running map[string]bool
	// futile counts the reconciles since the last change.
	reconciles, futile int
	// requeuesEnd is when the last short requeue is due, and hasAwaitedRequeues reports that this wait has allowed for it.
	requeuesEnd        time.Duration
	hasAwaitedRequeues bool
}

func (a *activity) restart(now time.Duration) {
	*a = activity{began: now, lastChange: now, running: a.running, requeuesEnd: a.requeuesEnd}
}

func (a *activity) changed(now time.Duration) {
	a.lastChange = now
	a.futile = 0
}

func (a *activity) begins(worker string) {
	a.running[worker] = true
	a.reconciles++
	a.futile++
}

func (a *activity) ends(worker string) { delete(a.running, worker) }

func (a *activity) requeues(now, delay time.Duration) {
	if delay <= wire.ShortRequeue {
		a.requeuesEnd = max(a.requeuesEnd, now+delay)
	}
}

// pace is pause for wire.StepPace. It waits for requeues only once, because a controller that polls always has one pending.
func (a *activity) pace(now time.Duration) time.Duration {
	pause := a.pause(settling, now)
	if pause > 0 || a.hasAwaitedRequeues || a.requeuesEnd <= now {
		return pause
	}
	a.hasAwaitedRequeues = true
	return a.requeuesEnd - now + settling.quiet
}

// pause returns how long to sleep before the next look, or 0 if the wait is over.
func (a *activity) pause(p patience, now time.Duration) time.Duration {
	waited := now - a.began
	quiet := now - a.lastChange
	isIdle := quiet >= p.quiet && len(a.running) == 0
	isSpinning := a.futile > maxFutile && quiet >= settling.quiet
	if isIdle || isSpinning || a.reconciles > maxReconciles || waited >= p.limit {
		return 0
	}
	// The pauses grow, so a long wait needs few of them, and a busy one still ends soon after its limit of reconciles.
	const shortest, longest = 100 * time.Millisecond, 30 * time.Second
	return min(max(waited/2, shortest), longest)
}
