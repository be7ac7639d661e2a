package check

import "github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"

// Never passes if the expression is false after every write to the objects that it reads.
type Never struct{ Expr syntax.Expr }

var _ = syntax.Add[Never](Words, syntax.Word{
	Name:  "never",
	About: "The expression must be false after every write of the run.",
	Example: `name: no-third-pod
never: pods().size() > 2
allowAbsent: true # optional: the run need not have any pod`,
})

// Fields implements syntax.Part.
func (n *Never) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Expr("never", "the expression that must never be true", &n.Expr)}
}

// Traits implements Demand.
func (n *Never) Traits() Traits { return Traits{Condition: n.Expr} }

func (n *Never) watch(c *compiled) checkState { return &invariant{compiled: c} }
