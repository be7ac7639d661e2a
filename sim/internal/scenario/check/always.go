package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Always passes if the expression is true after every write to the objects that it reads.
type Always struct{ Expr syntax.Expr }

var _ = syntax.Add[Always](Words, syntax.Word{
	Name:  "always",
	About: "The expression must be true after every write of the run.",
	Example: `name: keeps-two-pods
always: pods().size() >= 2`,
})

// Fields implements syntax.Part.
func (a *Always) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Expr("always", "the expression that must always be true", &a.Expr)}
}

// Traits implements Demand.
func (a *Always) Traits() Traits { return Traits{Condition: a.Expr} }

func (a *Always) watch(c *compiled) checkState { return &invariant{compiled: c, wanted: true} }

// An invariant tracks an always or never check. It fails the first time that the condition differs
// from wanted, which is true for always and false for never.
type invariant struct {
	*compiled
	wanted  bool
	applied bool    // the condition could be evaluated at least once
	broken  *Result // the first violation, if any
}

func (c *invariant) update(m *Monitor, at time.Duration, step *engine.Step) {
	s := &m.slots[c.expr]
	c.applied = c.applied || s.applied()
	if s.now == c.wanted || c.broken != nil {
		return
	}
	head := "true " + when(at, step)
	if c.wanted {
		head = "not " + head
		if s.err != nil {
			head += ": " + s.err.Error()
		}
	}
	c.broken = new(c.failsAfter(at, step, append([]string{head}, m.valueLines(c.expr)...)...))
}

func (c *invariant) finish(m *Monitor, t *engine.Trace) Result {
	switch {
	case c.broken != nil:
		return *c.broken
	case c.wanted:
		return c.holds(t.End, "true after every write")
	case c.applied || c.AllowAbsent && isAbsent(m.slots[c.expr].err):
		return c.holds(t.End, "false after every write")
	}
	err := m.slots[c.expr].err
	hint := ""
	if isAbsent(err) {
		hint = "if the object may be absent, add allowAbsent: true to the check"
	}
	return c.failsVacuous(t.End, fmt.Sprintf("the expression could never be evaluated; at the end of the run %v", err), hint)
}
