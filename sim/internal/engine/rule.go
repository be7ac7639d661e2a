package engine

import (
	"slices"
	"time"
)

// A Rule delays or blocks the watch events of one process for one kind, or for one object of that
// kind. The events queued behind an affected one wait too.
type Rule struct {
	process, kind, object string
	lag                   time.Duration
	held                  bool
	matched               bool
}

// Lag replaces the latency of every matching watch event. object is "namespace/name", or empty for
// all objects.
func (e *Engine) Lag(process, kind, object string, lag time.Duration) *Rule {
	r := &Rule{process: process, kind: kind, object: object, lag: lag}
	e.rules = append(e.rules, r)
	return r
}

// Pace delays all watch events of a process by the given duration, in addition to any other
// latency.
func (e *Engine) Pace(process string, later time.Duration) {
	if e.paces == nil {
		e.paces = map[string]time.Duration{}
	}
	e.paces[process] = later
}

// Hold blocks every matching watch event until Release. Later events of the same watch wait behind
// a held one.
func (e *Engine) Hold(process, kind, object string) *Rule {
	r := &Rule{process: process, kind: kind, object: object, held: true}
	e.rules = append(e.rules, r)
	for _, f := range e.feeds {
		if f.offered != nil && r.covers(f, f.queue[0].event) {
			e.drop(f.offered)
			f.offered = nil
			r.matched = true
		}
	}
	return r
}

// Release removes a rule. The watch events that it blocked become due immediately, in order.
func (e *Engine) Release(r *Rule) {
	e.rules = slices.DeleteFunc(e.rules, func(o *Rule) bool { return o == r })
	for _, f := range e.feeds {
		e.advance(f)
	}
}

// Matched reports whether the rule ever delayed or blocked a watch event.
func (r *Rule) Matched() bool { return r.matched }

func (r *Rule) covers(f *feed, ev Event) bool {
	if r.process != f.process || r.kind != f.kind {
		return false
	}
	return r.object == "" || (ev.Revision != nil && ev.Revision.Ref().Key() == r.object)
}

// latencyOf returns the latency of a watch event, and whether a Hold rule blocks it.
func (e *Engine) latencyOf(f *feed, ev Event) (lag time.Duration, held bool) {
	lag = e.cfg.Latency.Deliver
	for _, r := range e.rules {
		if !r.covers(f, ev) {
			continue
		}
		r.matched = true
		if r.held {
			return 0, true
		}
		lag = r.lag
	}
	return lag + e.paces[f.process], false
}
