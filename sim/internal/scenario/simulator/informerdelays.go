package simulator

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// An informerDelay is the state of one informerDelays entry of a scenario during a run.
type informerDelay struct {
	scenario.InformerClock
	rule *engine.Rule
}

// start delays the informer's watch events or, for an entry that pauses them (a hold), schedules
// the start and end of the pause if they are fixed times.
func (c *informerDelay) start(e *engine.Engine) {
	if c.Lag != nil {
		c.rule = e.Lag(c.Process, c.Kind, c.Object, *c.Lag)
		return
	}
	c.schedule(e, "hold", c.Hold.From, c.hold)
	if c.Hold.Until != nil {
		c.schedule(e, "release", *c.Hold.Until, c.release)
	}
}

// schedule calls change at the given instant, unless that depends on an event. A change at time 0
// applies immediately, before any watch event can be queued.
func (c *informerDelay) schedule(e *engine.Engine, verb string, at scenario.Instant, change func(*engine.Engine)) {
	if at.Event != "" {
		return
	}
	if at.Offset == 0 {
		change(e)
		return
	}
	p := engine.Point{Process: engine.InformerClock, Verb: verb, Kind: c.Kind, Object: c.Object, Detail: "of " + c.Process}
	e.After(p, at.Offset, func() engine.Outcome {
		change(e)
		return engine.Outcome{Text: engine.OutcomeOK}
	})
}

// happened pauses or resumes the informer's watch events if that depends on the named timeline
// event.
func (c *informerDelay) happened(e *engine.Engine, event string) {
	if c.Hold == nil {
		return
	}
	if c.Hold.From.Event == event && c.rule == nil {
		c.hold(e)
	}
	if c.Hold.Until != nil && c.Hold.Until.Event == event {
		c.release(e)
	}
}

func (c *informerDelay) hold(e *engine.Engine) { c.rule = e.Hold(c.Process, c.Kind, c.Object) }

func (c *informerDelay) release(e *engine.Engine) {
	if c.rule != nil {
		e.Release(c.rule)
	}
}

func (c *informerDelay) matched() bool { return c.rule != nil && c.rule.Matched() }
