package engine

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// foreseeDepth bounds how many pending decisions Foresee scans, since thousands may be due at once.
const foreseeDepth = 32

// Foresee implements protocol.Foreseer: it returns an action early, so that child processes can
// work in parallel. New requests queue behind everything that is already due, and watch deliveries,
// reads and process starts do not change the server. When such decisions are next in line, their
// results are therefore known before they execute.
func (e *Engine) Foresee(idle func(process string) bool) (protocol.Action, bool) {
	if e.ended || len(e.clocks)+len(e.replicas.behind)+len(e.throttled) > 0 || e.outage.until > 0 || e.cfg.PureReads == nil || !e.cfg.PureReads() {
		return protocol.Action{}, false
	}
	for _, it := range e.agenda[:min(len(e.agenda), foreseeDepth)] {
		switch {
		case it.due > e.now || !e.isForeseeable(it):
			return protocol.Action{}, false
		case it.foreseen:
		case idle(it.point.Process):
			it.foreseen = true
			return e.foresee(it), true
		case it.point.Verb == VerbStart: // child processes must join the run in the order of their start decisions
			return protocol.Action{}, false
		}
	}
	return protocol.Action{}, false
}

// isForeseeable reports whether a decision's result can be computed early: it is a watch delivery,
// a read or a process start that no fault affects.
func (e *Engine) isForeseeable(it *item) bool {
	if e.faultAt(it.point) != nil || e.paused[it.point.Process] > e.now {
		return false
	}
	switch w := it.work.(type) {
	case *feed:
		return w.queue[0].event.Type != Error
	case *request:
		return w.req.Host == "" && w.req.Method == http.MethodGet && w.info.Subresource == ""
	}
	return it.point.Verb == VerbStart
}

// foresee computes, ahead of time, the action that the decision will send to its process.
func (e *Engine) foresee(it *item) protocol.Action {
	switch w := it.work.(type) {
	case *feed:
		frame := w.queue[0].event.Frame()
		w.queue[0].event.Frame = func() []byte { return frame } // cache the encoded event for the real delivery
		return protocol.Action{Kind: protocol.Send, ID: w.exchange, Body: frame}
	case *request:
		w.foreseen = w.engine.cfg.Server.Serve(w.req)
		return w.action(w.foreseen)
	}
	return e.startAction(it.point.Process)
}
