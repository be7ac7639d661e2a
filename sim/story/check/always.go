package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Always holds if the expression is true at every write of what it reads.
type Always struct{ Expr syntax.Expr }

var _ = syntax.Add[Always](Words, syntax.Word{
	Name:  "always",
	About: "An expression is true at every write of the run.",
	Example: `name: keeps-two-pods
always: pods().size() >= 2`,
})

// Fields are those of the language.
func (a *Always) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Expr("always", "what is true at every write", &a.Expr)}
}

// Traits are what others have to know of it.
func (a *Always) Traits() Traits { return Traits{Condition: a.Expr} }

func (a *Always) watch(c *compiled) state { return &invariant{compiled: c, wanted: true} }

// An invariant is broken by the first moment at which the condition is not as wanted:
// true for always, false for never.
type invariant struct {
	*compiled
	wanted  bool
	applied bool    // the condition could be evaluated
	broken  *Result // by the first such moment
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
		return c.holds(t.End, "true at every write")
	case c.applied:
		return c.holds(t.End, "true at no write")
	}
	err := m.slots[c.expr].err
	hint := ""
	if isAbsent(err) {
		hint = "if the object need not exist, say so: OBJECT != null && ..."
	}
	return c.failsVacuous(t.End, fmt.Sprintf("it could not be evaluated once; at the end of the run %v", err), hint)
}
