package engine

import (
	"strings"
	"time"
)

// A Fault changes one decision of a run: it comes late, or something else happens
// to it, or both. Its point is named as traces print it, so that it survives small
// changes of the code: "web-controller: deliver Pod default/web ADDED #1".
type Fault struct {
	Point string
	// Delay makes the decision wait that much longer. What stands in line behind a
	// delivery waits too.
	Delay time.Duration
	// Effect is nil for a decision that is only late.
	Effect Effect
}

// Process returns the process of the fault's decision point.
func (f *Fault) Process() string {
	process, _, _ := strings.Cut(f.Point, ": ")
	return process
}

// Verb returns the verb of the fault's decision point.
func (f *Fault) Verb() string {
	_, action, _ := strings.Cut(f.Point, ": ")
	verb, _, _ := strings.Cut(action, " ")
	return verb
}

// An Effect is what happens to a decision. It is a comparable value, and knows the
// run by the Decision only. sim/story/fault has them all.
type Effect interface {
	// Apply stands around the decision like middleware: it has it carried out, now,
	// later or never, and says how that ended.
	Apply(*Decision) Outcome
}

// Lasts is how much longer a run can take because of the fault. Effects that make
// it longer have a method for that, too.
func (f *Fault) Lasts() time.Duration {
	if e, ok := f.Effect.(interface{ Lasts() time.Duration }); ok {
		return f.Delay + e.Lasts()
	}
	return f.Delay
}

// planned is a fault in a run.
type planned struct {
	Fault
	begun   bool // its effect was asked
	applied bool // it changed something
}

// plan finds what the schedule has for a decision; nil for most.
func (e *Engine) plan(p Point) *planned {
	if len(e.schedule) == 0 {
		return nil
	}
	return e.schedule[string(p.append(make([]byte, 0, usual)))]
}

// carryOut does what was decided, or what a fault makes of it.
func (e *Engine) carryOut(it *item) Outcome {
	f := e.plan(it.point)
	if f == nil || f.Effect == nil || f.begun {
		return it.work.run()
	}
	f.begun = true
	return f.Effect.Apply(&Decision{Point: it.point, engine: e, item: it, fault: f})
}

// Unapplied are the points of the schedule at which nothing was changed: the
// decision never came up, or is not of a kind that can be changed that way.
func (e *Engine) Unapplied() []string {
	var out []string
	for _, f := range e.cfg.Schedule {
		if !e.schedule[f.Point].applied {
			out = append(out, f.Point)
		}
	}
	return out
}

// Healed is the instant at which the last fault so far had its effect.
func (e *Engine) Healed() time.Duration { return e.healed }

// apply notes that a fault has its effect, until an instant.
func (e *Engine) apply(f *planned, until time.Duration) {
	f.applied = true
	e.healed = max(e.healed, until)
}
