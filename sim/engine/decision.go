package engine

import (
	"time"
)

// A Decision is one whose turn has come, and that a fault is about. Its methods
// are what can be done to it. What is impossible for a decision of its sort (a
// delivery cannot be refused) leaves it as it is, and the fault counts as unapplied.
type Decision struct {
	Point Point

	engine *Engine
	item   *item
	fault  *planned
}

// work is what is done when a decision's turn has come.
type work interface{ run() Outcome }

// part is the work of a part of the engine: a stand-in, or the timeline.
type part func() Outcome

func (p part) run() Outcome { return p() }

// asked is work that a process waits for the reply of: a request or a call.
type asked interface {
	work
	// execute does what was asked, and sends no reply.
	execute()
	// reset breaks the connection in place of a reply.
	reset() Outcome
}

// Run carries the decision out as if nothing were wrong.
func (d *Decision) Run() Outcome { return d.item.work.run() }

// Applied notes that the fault changes something, for that much longer.
func (d *Decision) Applied(lasts time.Duration) { d.engine.apply(d.fault, d.engine.now+lasts) }

// HasReply says that a process waits for a reply: to a request or a call.
func (d *Decision) HasReply() bool {
	_, ok := d.item.work.(asked)
	return ok
}

// Execute carries the decision out and sends no reply. A delivery is left out:
// nobody could tell whether a process that dies had the event.
func (d *Decision) Execute() {
	switch w := d.item.work.(type) {
	case asked:
		w.execute()
	case part:
		w.run()
	}
}

// Reset breaks the connection of a request or call.
func (d *Decision) Reset() Outcome {
	w, ok := d.item.work.(asked)
	if !ok {
		return d.Run()
	}
	d.Applied(0)
	return w.reset()
}

// Refuse answers a request with a failure of that HTTP status.
func (d *Decision) Refuse(status int) Outcome {
	r, ok := d.item.work.(*request)
	if !ok {
		return d.Run()
	}
	d.Applied(0)
	return r.refuse(status)
}

// Lag has a list answered by a replica of kube-apiserver that stopped so long ago.
func (d *Decision) Lag(behind time.Duration) Outcome {
	r, ok := d.item.work.(*request)
	if !ok {
		return d.Run()
	}
	r.ask.Stale = behind
	out := r.run()
	if d.engine.replicas.wasStale(r.ask, r.info) {
		d.Applied(behind)
	}
	return out
}

// Break ends the watch in place of the delivery. The client watches again from where
// it was, or is told that it is too late for that (410 Gone), and lists.
func (d *Decision) Break(tooLate bool) Outcome {
	f, ok := d.item.work.(*feed)
	if !ok || f.broken == nil {
		return d.Run()
	}
	d.Applied(0)
	f.broken(tooLate)
	return Outcome{Text: OutcomeWatchBroken}
}

// Kill ends the process, which starts again some time later. What it lists then
// comes from a replica of kube-apiserver that is behind, if that is not 0.
func (d *Decision) Kill(restart, behind time.Duration) Outcome {
	e, process := d.engine, d.Point.Process
	switch _, delivery := d.item.work.(*feed); {
	case delivery:
		return d.Run()
	case e.cfg.Kill == nil:
		return Outcome{Text: "nothing can be killed in this run"}
	}
	if err := e.cfg.Kill(process, restart); err != nil {
		return Outcome{Text: err.Error()}
	}
	e.replicas.restart(process, behind)
	d.Applied(restart)
	return Outcome{Text: OutcomeKilled}
}

// Repeat has a part of the engine do its work once more, some time later.
func (d *Decision) Repeat(after time.Duration) {
	if p, ok := d.item.work.(part); ok {
		d.Applied(after)
		d.engine.After(d.Point, after, p)
	}
}

// SetClock sets the clock of the process that much ahead, from now on.
func (d *Decision) SetClock(ahead time.Duration) {
	d.engine.clocks[d.Point.Process] = skew{ahead, d.fault}
}

// CutOff has all that the process asks and hears wait for some time, beginning
// with this decision. Its timers go on, and it can be started again.
func (d *Decision) CutOff(lasts time.Duration) Outcome {
	d.engine.paused[d.Point.Process] = d.engine.now + lasts
	d.Applied(lasts)
	return d.postpone()
}

// VerbSteal is the decision in which a lease changes hands.
const VerbSteal = "steal"

// StealLease hands the lease that the process leads by to the next replica, just
// before the decision.
func (d *Decision) StealLease() Outcome {
	e, process := d.engine, d.Point.Process
	e.After(Point{Process: User, Verb: VerbSteal, Kind: "Lease", Object: "of " + process}, 0, func() Outcome {
		if e.cfg.Steal == nil {
			return Outcome{Text: "nothing can be stolen in this run"}
		}
		if err := e.cfg.Steal(process); err != nil {
			return Outcome{Text: err.Error()}
		}
		d.Applied(0)
		return Outcome{Text: OutcomeOK}
	})
	return d.postpone()
}

// postpone gives the decision another turn, behind all that is due by now.
func (d *Decision) postpone() Outcome {
	if !d.engine.waits(d.item) {
		d.engine.add(d.item, d.engine.now)
	}
	return Outcome{}
}

// waits puts a decision off while its process is cut off from the network.
// Starting a process takes no network.
func (e *Engine) waits(it *item) bool {
	until := e.paused[it.point.Process]
	if until <= e.now || it.point.Verb == VerbStart {
		return false
	}
	e.add(it, until)
	return true
}
