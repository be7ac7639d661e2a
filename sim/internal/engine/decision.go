package engine

import (
	"time"
)

// A Decision is a request, watch event or other step that is about to execute and that a fault
// targets. Its methods are the operations from which fault effects are built. An operation that
// does not apply, such as refusing a watch event, leaves the decision unchanged, and the fault
// counts as unapplied.
type Decision struct {
	Point Point

	engine *Engine
	item   *item
	fault  *faultState
}

// work is the code that a pending decision runs when the engine executes it.
type work interface{ run() Outcome }

// funcWork is work that runs inside the engine: an action of a fake cluster component, or an event
// of the scenario's timeline.
type funcWork func() Outcome

func (p funcWork) run() Outcome { return p() }

// replyWork is work whose reply a process waits for: a request or a call.
type replyWork interface {
	work
	// execute performs the request or call without replying.
	execute()
	// reset resets the connection instead of replying.
	reset() Outcome
}

// Run carries out the decision as if there were no fault.
func (d *Decision) Run() Outcome { return d.item.work.run() }

// Applied records that the fault took effect, and that its effect lasts for the given duration.
func (d *Decision) Applied(lasts time.Duration) { d.engine.markApplied(d.fault, d.engine.now+lasts) }

// HasReply reports whether the decision is a request or call whose reply a process waits for.
func (d *Decision) HasReply() bool {
	_, ok := d.item.work.(replyWork)
	return ok
}

// apiRequest returns the decision's request, if it is one to the API server.
func (d *Decision) apiRequest() (*request, bool) {
	r, ok := d.item.work.(*request)
	return r, ok && r.req.Host == ""
}

// Execute carries out the decision without replying. It skips a watch event, because it cannot be
// observed whether a process received one just before it crashed.
func (d *Decision) Execute() {
	switch w := d.item.work.(type) {
	case replyWork:
		w.execute()
	case funcWork:
		w.run()
	}
}

// Reset resets the connection of a request or call.
func (d *Decision) Reset() Outcome {
	w, ok := d.item.work.(replyWork)
	if !ok {
		return d.Run()
	}
	d.Applied(0)
	return w.reset()
}

// Refuse fails a request with the given HTTP status, without executing it.
func (d *Decision) Refuse(status int) Outcome {
	r, ok := d.item.work.(*request)
	if !ok {
		return d.Run()
	}
	d.Applied(0)
	return r.refuse(status)
}

// Lag answers a list from a kube-apiserver replica that is stale by the given duration.
func (d *Decision) Lag(behind time.Duration) Outcome {
	r, ok := d.item.work.(*request)
	if !ok {
		return d.Run()
	}
	r.req.Stale = behind
	out := r.run()
	if d.engine.replicas.wasStale(r.req, r.info) {
		d.Applied(behind)
	}
	return out
}

// Break closes the watch instead of delivering the event. The client resumes from its last
// resourceVersion or, if tooLate is set, receives 410 Gone and relists.
func (d *Decision) Break(tooLate bool) Outcome {
	f, ok := d.item.work.(*feed)
	if !ok || f.broken == nil {
		return d.Run()
	}
	d.Applied(0)
	f.broken(tooLate)
	return Outcome{Text: OutcomeWatchBroken}
}

// Kill stops the process and restarts it after the given delay. If behind is not 0, its lists after
// the restart come from a kube-apiserver replica that is stale by that much.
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

// Repeat runs the decision once more after the given delay, if it is an action of a fake cluster
// component or a timeline event.
func (d *Decision) Repeat(after time.Duration) {
	if p, ok := d.item.work.(funcWork); ok {
		d.Applied(after)
		d.engine.After(d.Point, after, p)
	}
}

// SetClock moves the process's clock ahead by the given duration, for the rest of the run.
func (d *Decision) SetClock(ahead time.Duration) {
	d.engine.clocks[d.Point.Process] = skew{ahead, d.fault}
}

// CutOff partitions the process from the network for the given duration: its requests and watch
// events wait, starting with this decision. Its timers keep running, and it can be restarted.
func (d *Decision) CutOff(lasts time.Duration) Outcome {
	d.engine.paused[d.Point.Process] = d.engine.now + lasts
	d.Applied(lasts)
	return d.postpone()
}

// VerbSteal is the verb of the decision that hands a leader lease to another replica.
const VerbSteal = "steal"

// StealLease hands the process's leader lease to the next replica just before the decision.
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

// postpone requeues the decision behind all others that are already due.
func (d *Decision) postpone() Outcome {
	if !d.engine.deferIfCutOff(d.item) {
		d.engine.add(d.item, d.engine.now)
	}
	return Outcome{}
}

// deferIfCutOff postpones a decision until its process's network partition ends, and reports
// whether it did. Starting a process needs no network, and neither does a write that the server has
// already received.
func (e *Engine) deferIfCutOff(it *item) bool {
	until := e.paused[it.point.Process]
	if until <= e.now || it.point.Verb == VerbStart || it.point.Verb == VerbCommit {
		return false
	}
	e.add(it, until)
	return true
}
