package engine

import "github.com/vmreplay/vmreplay/sim/internal/agent/protocol"

// UpcomingEvents looks at no more than maxUpcoming events, and stops after maxUpcomingBytes, which usually fit into a pipe.
const (
	maxUpcoming      = 32
	maxUpcomingBytes = 32 << 10
)

// UpcomingEvents returns the watch events that the next calls of Quiesced deliver, one in each call, if no time passes,
// nothing arrives and the run goes on. After each of them a further decision is due at once. A run that may have faults
// gets no forecast.
func (e *Engine) UpcomingEvents() (actions []protocol.Action) {
	if e.ended || e.schedule != nil || len(e.rules) > 0 || e.outage.until > 0 {
		return nil
	}
	if e.cfg.PureReads == nil || !e.cfg.PureReads() { // encoding an event may call a conversion webhook
		return nil
	}
	due := dueEvents(e)
	size := 0
	for i := 0; i < len(due)-1 && size < maxUpcomingBytes; i++ {
		event := &due[i].pending().event
		if event.Type == Error { // it also ends its watch
			break
		}
		frame := event.Frame()
		event.Frame = func() []byte { return frame } // for the real delivery
		size += len(frame)
		actions = append(actions, protocol.Action{Kind: protocol.Send, ID: due[i].feed.exchange, Body: frame})
	}
	return actions
}

// A queuedEvent is a position in the queue of a feed.
type queuedEvent struct {
	feed  *feed
	index int
}

func (q queuedEvent) pending() *pending { return &q.feed.queue[q.index] }

// dueEvents returns the next decisions in their order, as far as they are due now and deliver events to processes.
func dueEvents(e *Engine) (due []queuedEvent) {
	for _, it := range e.agenda {
		if it.due > e.now {
			break
		}
		f, isEvent := it.work.(*feed)
		if !isEvent || f.exchange == 0 || len(due) == maxUpcoming {
			return due
		}
		due = append(due, queuedEvent{f, 0})
	}
	// Each delivery puts the next event of its feed behind all that is due: see Engine.advance.
	for i := 0; i < len(due) && len(due) < maxUpcoming; i++ {
		next := queuedEvent{due[i].feed, due[i].index + 1}
		if next.index == len(next.feed.queue) {
			continue
		}
		p := next.pending()
		lag, _ := e.latencyOf(next.feed, p.event) // only a rule can hold an event
		if p.item.raised+e.jittered(p.item.point, lag) <= e.now {
			due = append(due, next)
		}
	}
	return due
}
