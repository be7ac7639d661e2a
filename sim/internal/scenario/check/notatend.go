package check

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// NotAtEnd fails if the expression is true at the end of the run.
type NotAtEnd struct{ Expr syntax.Expr }

var _ = syntax.Add[NotAtEnd](Words, syntax.Word{
	Name: "notAtEnd",
	About: "The expression describes a symptom, and must not be true at the end of the run. It may be true before. " +
		"It is not true if it reads an object or field that does not exist.",
	Example: `name: not-stuck
notAtEnd: pod("default/web").status.phase == "Pending"`,
})

// Fields implements syntax.Part.
func (n *NotAtEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Expr("notAtEnd", "the expression that must not be true at the end", &n.Expr)}
}

// Traits implements Demand.
func (n *NotAtEnd) Traits() Traits { return Traits{Condition: n.Expr, End: true} }

func (n *NotAtEnd) watch(c *compiled) checkState { return atEnd{c, n.evaluate} }

func (*NotAtEnd) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	if err := m.slots[c.expr].err; isAbsent(err) {
		return c.untested(t.End, err.Error())
	}
	if !m.slots[c.expr].now {
		return c.holds(t.End, "not true at the end")
	}
	return c.fails(t.End, append([]string{"still true at the end of the run"}, m.valueLines(c.expr)...)...)
}
