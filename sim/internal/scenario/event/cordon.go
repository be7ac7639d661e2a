package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Cordon makes a node unschedulable.
type Cordon struct{ Node string }

var _ = syntax.Add[Cordon](Words, syntax.Word{
	Name:  "cordon",
	About: "Marks a node unschedulable, as kubectl cordon does.",
	Example: `at: 5s
cordon: node-a`,
})

// Fields implements syntax.Part.
func (c *Cordon) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Node("cordon", "the node", &c.Node)}
}

// Point implements Action.
func (c *Cordon) Point(string) engine.Point {
	return engine.Point{Verb: "cordon", Kind: "Node", Object: c.Node}
}

// Do implements Action.
func (c *Cordon) Do(w World) error { return setUnschedulable(w, c.Node, true) }

func setUnschedulable(w World, node string, value any) error {
	return w.Patch(engine.Ref{Kind: "Node", Name: node}, "", map[string]any{"spec": map[string]any{"unschedulable": value}})
}
