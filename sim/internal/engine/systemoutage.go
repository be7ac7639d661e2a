package engine

import (
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// OpAwaitOutage is an operation of every external system, for a binding that holds connections to the system. The call
// returns when the system is down, with the remaining time of the outage in nanoseconds. Until then the call is no
// decision, so a run without an outage has no step for it.
const OpAwaitOutage = "await-outage"

// systemOutages is the state of the downtimes of external systems.
type systemOutages struct {
	until    map[string]time.Duration // the end of each system's latest outage
	awaiting []*call                  // the calls of OpAwaitOutage, in the order of their arrival
}

// StopSystem takes an external system down for the given duration. The system refuses all calls, and keeps its state.
func (e *Engine) StopSystem(system string, lasts time.Duration) {
	o := &e.systemOutages
	if o.until == nil {
		o.until = map[string]time.Duration{}
	}
	o.until[system] = max(o.until[system], e.now+lasts)
	e.healed = max(e.healed, e.now+lasts)
	e.announceOutages()
}

// WasDownSince reports whether an external system has been down at any time since the given one.
func (e *Engine) WasDownSince(system string, since time.Duration) bool {
	return since < e.systemOutages.until[system]
}

// StopCallee takes the external system that a call is for down, just before the call. The fault counts as healed once
// the system's clients have had the time recovery to reconnect.
func (d *Decision) StopCallee(lasts, recovery time.Duration) Outcome {
	_, systems := d.engine.partiesOf(d.item)
	if len(systems) == 0 {
		return d.Run()
	}
	d.engine.StopSystem(systems[0], lasts)
	d.Applied(lasts + recovery)
	return d.postpone() // the connections close first
}

// partiesOf returns the caller of a decision, and the external systems that may answer. It returns no system for a call
// that the client answers from its own cache.
func (e *Engine) partiesOf(it *item) (caller *waiter, systems []string) {
	switch w := it.work.(type) {
	case *call:
		if e.cfg.Local == nil || !e.cfg.Local(w.System, w.Op) {
			return &w.waiter, []string{w.System}
		}
	case *request:
		if w.req.Host != "" && e.cfg.SystemsAt != nil {
			return &w.waiter, e.cfg.SystemsAt(w.req)
		}
	}
	return nil, nil
}

// callerInOutage returns the caller of a decision that an outage makes fail, or nil. A delayed call fails even if the
// outage is over, because its connection has not survived.
func (e *Engine) callerInOutage(it *item) *waiter {
	if len(e.systemOutages.until) == 0 {
		return nil
	}
	caller, systems := e.partiesOf(it)
	if slices.ContainsFunc(systems, func(system string) bool { return e.WasDownSince(system, it.raised) }) {
		return caller
	}
	return nil
}

// refuseInOutage fails a call because its system is down.
func (w *waiter) refuseInOutage() Outcome {
	switch refused := w.item.work.(type) {
	case *call:
		w.engine.recordExchange(Exchange{Args: refused.Args, Callers: refused.Callers})
	case *request:
		refused.recordExchange(refused.req.Body, nil)
	}
	w.reply(protocol.Action{Kind: protocol.Fail, Error: protocol.Refused})
	return Outcome{Text: outcomeSystemDown}
}

// awaitOutage admits a call of OpAwaitOutage.
func (e *Engine) awaitOutage(a *protocol.Arrival) {
	c := &call{waiter{engine: e, id: a.ID, process: a.Process}, *a}
	e.waiting[a.ID] = &c.waiter
	e.systemOutages.awaiting = append(e.systemOutages.awaiting, c)
	e.announceOutages()
}

// announceOutages answers the calls of OpAwaitOutage whose system is down, each in a step of its own.
func (e *Engine) announceOutages() {
	var remaining []*call
	for _, c := range e.systemOutages.awaiting {
		switch {
		case e.waiting[c.id] == nil: // the process has ended
		case e.WasDownSince(c.System, e.now):
			c.item = e.offer(Point{Process: c.process, Verb: VerbDisconnect, Kind: c.System}, 0, funcWork(c.announceOutage))
		default:
			remaining = append(remaining, c)
		}
	}
	e.systemOutages.awaiting = remaining
}

func (c *call) announceOutage() Outcome {
	left := max(0, c.engine.systemOutages.until[c.System]-c.engine.now)
	c.reply(protocol.Action{Kind: protocol.Respond, Body: strconv.AppendInt(nil, int64(left), 10)})
	return Outcome{Text: outcomeSystemDown}
}
