package engine

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// sight is how many decisions are looked at in advance: a thousand may be due at one instant.
const sight = 32

// Foresee implements lockstep.Foreseer. What arrives goes behind all that is due by now, and
// deliveries, reads and starts leave the server as it is: so what such decisions at the head of the
// agenda come to is known before their turn.
func (e *Engine) Foresee(idle func(process string) bool) (lockstep.Action, bool) {
	if e.ended || len(e.clocks)+len(e.replicas.behind) > 0 || e.cfg.PureReads == nil || !e.cfg.PureReads() {
		return lockstep.Action{}, false
	}
	for _, it := range e.agenda[:min(len(e.agenda), sight)] {
		switch {
		case it.due > e.now || !e.isPlain(it):
			return lockstep.Action{}, false
		case it.foreseen:
		case idle(it.point.Process):
			it.foreseen = true
			return it.foresee(), true
		case it.point.Verb == VerbStart: // bubbles are opened in the order of their first processes
			return lockstep.Action{}, false
		}
	}
	return lockstep.Action{}, false
}

// isPlain says that a decision is a delivery, a read or a start, and that nothing befalls it.
func (e *Engine) isPlain(it *item) bool {
	if e.plan(it.point) != nil || e.paused[it.point.Process] > e.now {
		return false
	}
	switch w := it.work.(type) {
	case *feed:
		return w.line[0].event.Type != Error
	case *request:
		return w.ask.Host == "" && w.ask.Method == http.MethodGet && w.info.Subresource == ""
	}
	return it.point.Verb == VerbStart
}

// foresee is the action of a plain decision of a process.
func (it *item) foresee() lockstep.Action {
	switch w := it.work.(type) {
	case *feed:
		frame := w.line[0].event.Frame()
		w.line[0].event.Frame = func() []byte { return frame } // its turn need not encode it again
		return lockstep.Action{Kind: lockstep.Send, ID: w.exchange, Body: frame}
	case *request:
		w.foreseen = w.engine.cfg.Server.Serve(w.ask)
		return w.action(w.foreseen)
	}
	return lockstep.Action{Kind: lockstep.Start, Process: it.point.Process}
}
