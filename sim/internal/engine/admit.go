package engine

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// A waiter is a request or call that awaits its reply, or an open watch that awaits events.
type waiter struct {
	engine  *Engine
	id      uint64 // the ID that the agent gave the request or call
	process string
	item    *item
	feed    *feed // the watch's event queue; nil unless this is an open watch
}

// reply sends the reply and removes the waiter.
func (w *waiter) reply(a protocol.Action) {
	delete(w.engine.waiting, w.id)
	a.ID = w.id
	w.engine.out = append(w.engine.out, a)
}

// reset resets the connection instead of replying.
func (w *waiter) reset() Outcome {
	w.reply(protocol.Action{Kind: protocol.Fail, Error: "read: connection reset by peer"})
	return Outcome{Text: OutcomeReset}
}

// admit handles one message from a process, such as a request, a cancellation or a log line.
func (e *Engine) admit(a *protocol.Arrival) {
	switch a.Kind {
	case protocol.Request:
		e.admitRequest(a)
	case protocol.Call:
		e.admitCall(a)
	case protocol.Cancel:
		e.forget(a.ID)
	case protocol.Note:
		if a.Source == protocol.SourceCode {
			e.admitCode(a.Process, a.Callers)
			return
		}
		if a.Source == capability.NoteSource {
			e.trace.MissingCapabilities = append(e.trace.MissingCapabilities, Note{Process: a.Process, Text: a.Text})
			return
		}
		if a.Source == protocol.SourceRecovered {
			e.trace.Recovered = append(e.trace.Recovered, Note{At: e.now, After: len(e.trace.Steps), Process: a.Process, Source: a.Source, Text: a.Text, Callers: a.Callers})
			return
		}
		e.Note(Note{Process: a.Process, Source: a.Source, Op: a.Op, Key: a.Key, Text: a.Text, Callers: a.Callers, Worker: a.Worker})
	case protocol.Exit:
		e.Note(Note{Process: a.Process, Source: SourceProcess, Op: OpExit, Text: a.Text})
		if e.cfg.Exited != nil {
			e.cfg.Exited(a.Process, a.Text)
		}
	case protocol.Panic:
		e.Note(Note{Process: a.Process, Source: SourceProcess, Op: OpPanic, Text: a.Text})
		e.end(Stop{Cause: StopPanic, Point: Point{Process: a.Process}, Text: a.Text})
	}
}

// The Source and Op values of the trace entries (Note) that report the end of a process.
const (
	SourceProcess = "process"
	OpExit        = "exit"
	OpPanic       = "panic"
)

// recordExchange attaches a request and its response to the current step, if Config.Exchanges is
// set.
func (e *Engine) recordExchange(x Exchange) {
	if e.cfg.Exchanges && e.step != nil {
		e.step.Exchange = new(e.withinAnswerLimit(x))
	}
}

// forget drops the pending request, or closes the watch, with the given ID, after the client has
// abandoned it.
func (e *Engine) forget(id uint64) {
	w, ok := e.waiting[id]
	if !ok {
		return
	}
	delete(e.waiting, id)
	if w.item != nil { // a call that awaits an outage has no decision yet
		e.drop(w.item)
	}
	if w.feed != nil {
		e.close(w.feed)
	}
}

// StartProcess starts a process in the synctest bubble.
func (e *Engine) StartProcess(name string) {
	e.out = append(e.out, e.startAction(name))
}

func (e *Engine) startAction(process string) protocol.Action {
	a := protocol.Action{Kind: protocol.Start, Process: process}
	if e.cfg.StartArgs != nil {
		a.Args = e.cfg.StartArgs(process)
	}
	return a
}

// StopProcess kills a process, and drops its pending requests and watches.
func (e *Engine) StopProcess(name string) {
	var ids []uint64
	for id, w := range e.waiting {
		if w.process == name {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	for _, id := range ids {
		e.forget(id)
	}
	e.out = append(e.out, protocol.Action{Kind: protocol.Stop, Process: name})
}
