package engine

import (
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// A Fault delays one decision of a run, applies an effect to it, or both. Point names the decision
// as traces print it, so that the fault survives small code changes: "web-controller: deliver Pod
// default/web ADDED #1". In Config.Schedule, the object may contain "*", and "owned by KIND NAME"
// may precede the number.
type Fault struct {
	Point string
	// Delay postpones the decision. Delaying a watch event also delays the later events of that
	// watch.
	Delay time.Duration
	// Effect is nil if the fault is only a delay.
	Effect Effect
}

// Process returns the name of the process that the fault targets, parsed from Point.
func (f *Fault) Process() string {
	process, _, _ := strings.Cut(f.Point, ": ")
	return process
}

// Verb returns the verb that the fault targets, such as "get" or "deliver", parsed from Point.
func (f *Fault) Verb() string {
	_, action, _ := strings.Cut(f.Point, ": ")
	verb, _, _ := strings.Cut(action, " ")
	return verb
}

// An Effect is what a fault does to a request, watch event or other decision, such as failing it.
// It must be comparable, and accesses the run only through the Decision. Package sim/internal/scenario/fault
// defines all effects.
type Effect interface {
	// Apply wraps the decision like middleware: it carries it out now, later or never, and returns
	// the outcome.
	Apply(*Decision) Outcome
}

// Lasts returns how much the fault can lengthen a run: its delay, plus the result of its effect's
// Lasts method if it has one.
func (f *Fault) Lasts() time.Duration {
	if e, ok := f.Effect.(interface{ Lasts() time.Duration }); ok {
		return f.Delay + e.Lasts()
	}
	return f.Delay
}

// faultState tracks a fault during a run.
type faultState struct {
	Fault
	begun   bool // Effect.Apply has been called
	applied bool // the fault changed the run
}

// inject adds the fault that Config.Inject chooses for a new decision to the schedule.
func (e *Engine) inject(p Point, w work) {
	var asked *Request
	if r, ok := w.(*request); ok {
		asked = r.req
	}
	if f := e.cfg.Inject(p, asked); f != (Fault{}) {
		f.Point = p.String()
		e.schedule[f.Point] = &faultState{Fault: f}
	}
}

// faultAt returns the fault that Config.Schedule injects at a decision, or nil.
func (e *Engine) faultAt(p Point) *faultState {
	if len(e.schedule) == 0 {
		return nil
	}
	return e.schedule[string(apifault.Point(p).Append(make([]byte, 0, pointBufferSize)))]
}

// carryOut executes a decision, through its fault's effect if it has one. A request that an earlier
// fault still blocks does not get that far.
func (e *Engine) carryOut(it *item) Outcome {
	if r, ok := it.work.(*request); ok && r.req.Host == "" {
		switch {
		case e.APIDown():
			return r.refuseConnection()
		case r.isThrottled():
			return r.throttle()
		case r.resumesTooLate():
			return r.expire()
		}
	}
	if caller := e.callerInOutage(it); caller != nil {
		return caller.refuseInOutage()
	}
	f := e.faultAt(it.point)
	if f == nil || f.Effect == nil || f.begun {
		return it.work.run()
	}
	f.begun = true
	return f.Effect.Apply(&Decision{Point: it.point, engine: e, item: it, fault: f})
}

// Unapplied returns the Point of each fault that had no effect, because the targeted request or
// event never occurred or the effect does not apply to it.
func (e *Engine) Unapplied() []string {
	var out []string
	for _, f := range e.cfg.Schedule {
		if !e.schedule[f.Point].applied {
			out = append(out, f.Point)
		}
	}
	return out
}

// Healed returns the time at which the effects of all faults so far end.
func (e *Engine) Healed() time.Duration { return e.healed }

// markApplied records that a fault took effect, and when its effect ends.
func (e *Engine) markApplied(f *faultState, until time.Duration) {
	f.applied = true
	e.healed = max(e.healed, until)
}
