package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Stays passes if the expression, once true, stays true for the duration For, or until the end of
// the run if For is 0. It fails if the expression is never true.
type Stays struct {
	Expr syntax.Expr
	For  time.Duration
}

var _ = syntax.Add[Stays](Words, syntax.Word{
	Name:  "stays",
	About: "The expression must become true and then stay true.",
	Example: `name: node-stays
stays: pod("default/web").spec.nodeName == "node-a"
for: 10s`,
})

// Fields implements syntax.Part.
func (s *Stays) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Expr("stays", "the expression that must stay true once it is true", &s.Expr),
		r.Span("for", "how long it must stay true; defaults to the end of the run", &s.For, 1),
	}
}

// Traits implements Demand.
func (s *Stays) Traits() Traits { return Traits{Condition: s.Expr, Lasts: s.For} }

func (s *Stays) watch(c *compiled) checkState { return &stays{compiled: c, demand: s} }

// stays tracks a Stays check: it waits for the condition to become true, then to become false.
type stays struct {
	*compiled
	demand *Stays
	from   instant
	until  instant
	lines  []string // message lines that describe when and how the condition became false
	last   *engine.Step
}

func (c *stays) update(m *Monitor, at time.Duration, step *engine.Step) {
	now := m.slots[c.expr].now
	switch {
	case c.until.known:
	case !c.from.known:
		c.from = instant{now, at}
	case !now:
		c.until, c.last = instant{true, at}, step
		c.lines = append([]string{when(at, step)}, m.valueLines(c.expr)...)
	}
}

func (c *stays) finish(m *Monitor, t *engine.Trace) Result {
	if !c.from.known && m.grace != nil {
		// With injected faults, the condition may legitimately never become true.
		return c.untested(t.End, "never true, so the check did not apply")
	}
	if !c.from.known {
		return c.fails(t.End, append([]string{"never true: expected it to become true and stay true"}, m.endLines(c.expr)...)...)
	}
	end := t.End
	if c.until.known {
		end = c.until.at
	}
	lasted := end - c.from.at
	demanded := c.demand.For
	switch {
	case demanded > 0 && lasted >= demanded:
		return c.holds(c.from.at+demanded, fmt.Sprintf("true from %s, for at least %s", FormatTime(c.from.at), FormatTime(demanded)))
	case demanded == 0 && !c.until.known:
		return c.holds(t.End, fmt.Sprintf("true from %s to the end", FormatTime(c.from.at)))
	case !c.until.known:
		return c.fails(t.End, fmt.Sprintf("true from %s, but the run ended at %s, before %s had passed",
			FormatTime(c.from.at), FormatTime(t.End), FormatTime(demanded)))
	}
	c.lines[0] = fmt.Sprintf("true from %s, but only for %s: became false %s", FormatTime(c.from.at), FormatTime(lasted), c.lines[0])
	return c.failsAfter(c.until.at, c.last, c.lines...)
}
