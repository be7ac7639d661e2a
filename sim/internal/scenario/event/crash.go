package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Crash kills the process of a controller or simulated cluster component and does not restart it.
type Crash struct{ Process string }

var _ = syntax.Add[Crash](Words, syntax.Word{
	Name:  "crash",
	About: "Kills a process and does not restart it.",
	Example: `at: 5s
crash: web-controller`,
})

// Fields implements syntax.Part.
func (c *Crash) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mortal("crash", "the process of a controller or fake; fakes that hold the state of the nodes cannot crash", &c.Process)}
}

// Point implements Action.
func (c *Crash) Point(string) engine.Point { return engine.Point{Verb: "crash", Object: c.Process} }

// Do implements Action.
func (c *Crash) Do(w World) error { return w.Crash(c.Process) }
