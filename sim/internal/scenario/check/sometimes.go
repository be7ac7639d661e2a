package check

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Sometimes records whether the expression was ever true. It never fails a run, but a search
// has no verdict if it was true in none of its runs.
type Sometimes struct{ Expr syntax.Expr }

var _ = syntax.Add[Sometimes](Words, syntax.Word{
	Name: "sometimes",
	About: "The expression should be true at some time in at least one run of a search. It never fails a run, but the search has no verdict " +
		"if no run reached that state, unless the check has allowAbsent.",
	Example: `name: the-other-takes-over
sometimes: lease("default/web").spec.holderIdentity == "web-2"`,
})

// Fields implements syntax.Part.
func (s *Sometimes) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Expr("sometimes", "the expression that some run should reach", &s.Expr)}
}

// Traits implements Demand.
func (s *Sometimes) Traits() Traits { return Traits{Condition: s.Expr} }

func (s *Sometimes) watch(c *compiled) checkState { return &sometimes{compiled: c} }

type sometimes struct {
	*compiled
	reached instant
}

func (c *sometimes) update(m *Monitor, at time.Duration, _ *engine.Step) {
	if !c.reached.known {
		c.reached = instant{m.slots[c.expr].now, at}
	}
}

func (c *sometimes) finish(_ *Monitor, t *engine.Trace) Result {
	if c.reached.known {
		return c.holds(c.reached.at, "true at "+FormatTime(c.reached.at))
	}
	return c.untested(t.End, "never true in this run")
}
