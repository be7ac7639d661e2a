package event

import (
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Restart kills a process and starts it again with an empty cache.
type Restart struct{ Process string }

var _ = syntax.Add[Restart](Words, syntax.Word{
	Name:  "restart",
	About: "Kills a process and starts it again with an empty cache.",
	Example: `at: 5s
restart: web-controller`,
})

// Fields implements syntax.Part.
func (e *Restart) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mortal("restart", "the process of a controller or fake; fakes that hold the state of the nodes cannot restart", &e.Process)}
}

// Point implements Action.
func (e *Restart) Point(string) engine.Point { return engine.Point{Verb: "restart", Object: e.Process} }

// Do implements Action.
func (e *Restart) Do(w World) error { return w.Restart(e.Process) }
