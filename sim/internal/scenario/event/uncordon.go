package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Uncordon makes a node schedulable again.
type Uncordon struct{ Node string }

var _ = syntax.Add[Uncordon](Words, syntax.Word{
	Name:  "uncordon",
	About: "Marks a node schedulable again.",
	Example: `at: 5s
uncordon: node-a`,
})

// Fields implements syntax.Part.
func (u *Uncordon) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Node("uncordon", "the node", &u.Node)}
}

// Point implements Action.
func (u *Uncordon) Point(string) engine.Point {
	return engine.Point{Verb: "uncordon", Kind: "Node", Object: u.Node}
}

// Do implements Action.
func (u *Uncordon) Do(w World) error { return setUnschedulable(w, u.Node, nil) }
