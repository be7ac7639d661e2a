package engine

import (
	"slices"
	"time"
)

// A feed delivers the events of one watch to one cache. Events wait in a queue, and only the first
// is scheduled for delivery, so a watch never reorders its events.
type feed struct {
	engine   *Engine
	process  string
	kind     string
	watch    Watch
	deliver  func(Event)
	queue    []pending
	last     time.Duration      // the due time of the latest delivery
	offered  *item              // the scheduled delivery of the first queued event, or nil
	broken   func(tooLate bool) // closes the watch from the server's side; nil if a fake component watches
	exchange uint64             // the ID of the watch request; 0 if a fake component watches
	closed   bool
}

// pending is an event that was committed but not yet delivered.
type pending struct {
	event Event
	item  *item
}

// Feed implements Gate.
func (e *Engine) Feed(process, kind string, w Watch, deliver func(Event)) (stop func()) {
	f := e.open(process, kind, w, deliver)
	return func() { e.close(f) }
}

func (e *Engine) open(process, kind string, w Watch, deliver func(Event)) *feed {
	f := &feed{engine: e, process: process, kind: kind, watch: w, deliver: deliver}
	e.feeds = append(e.feeds, f)
	f.last = e.replicas.resumeTime(process, kind)
	w.Open(func(ev Event) { e.enqueue(f, ev) })
	return f
}

func (e *Engine) close(f *feed) {
	if f.closed {
		return
	}
	f.closed = true
	f.watch.Close()
	if f.offered != nil {
		e.drop(f.offered)
	}
	f.queue, f.offered = nil, nil
	e.feeds = slices.DeleteFunc(e.feeds, func(g *feed) bool { return g == f })
}

// enqueue appends an event to the feed's queue.
func (e *Engine) enqueue(f *feed, ev Event) {
	if f.closed {
		return
	}
	p := Point{Process: f.process, Verb: VerbDeliver, Kind: f.kind, Detail: ev.Type}
	if ev.Revision != nil {
		p.Object = ev.Revision.Ref().Key()
		e.patterns.observe(ev.Revision) // the server may notify its watches before it calls Committed
	}
	f.queue = append(f.queue, pending{ev, e.newItem(p, f)})
	e.advance(f)
}

// advance schedules the delivery of the first queued event, unless a Hold rule blocks it.
func (e *Engine) advance(f *feed) {
	if f.closed || f.offered != nil || len(f.queue) == 0 {
		return
	}
	first := f.queue[0]
	lag, held := e.latencyOf(f, first.event)
	if held {
		return
	}
	due := first.item.raised + e.jittered(first.item.point, lag) + e.faultDelay(first.item.point)
	f.last = max(f.last, due, e.now)
	f.offered = first.item
	e.add(first.item, f.last)
}

// run delivers the event at the head of the queue.
func (f *feed) run() Outcome {
	e := f.engine
	ev := f.queue[0].event
	if f.exchange != 0 { // the event stays in the queue while its encoding waits for a conversion webhook
		frame := ev.Frame()
		ev.Frame = func() []byte { return frame }
	}
	f.queue = f.queue[1:]
	f.offered = nil
	out := Outcome{Text: OutcomeDelivered}
	if ev.Revision != nil {
		out.Version = ev.Revision.Version()
		e.step.Revision = ev.Revision
	}
	f.deliver(ev)
	if ev.Type == Error && f.broken != nil {
		// An ERROR event is the last event of a watch.
		f.broken(false)
		return out
	}
	e.advance(f)
	return out
}
