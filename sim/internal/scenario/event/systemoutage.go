package event

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// SystemOutage takes an external system away for a time.
type SystemOutage struct {
	System string
	For    time.Duration
}

var _ = syntax.Add[SystemOutage](Words, syntax.Word{
	Name: "systemOutage",
	About: "Takes an external system, such as a database, away for a time. Its connections break, it refuses new connections and calls, " +
		"and it returns with the state that it had. The run fails if no controller ever calls the system.",
	Example: `at: 10s
systemOutage: {system: cloud.example, for: 1m}`,
})

// A systemWorld is a World with external systems. The simulator's World is one.
type systemWorld interface {
	World
	// StopSystem takes a system down for the given time.
	StopSystem(system string, lasts time.Duration)
}

// Fields implements syntax.Part. The simulator checks the name, because a project file may add systems to a scenario.
func (o *SystemOutage) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mapping("systemOutage", "the system and the time", syntax.Mapping{What: "the outage", Fields: syntax.Fields{
		r.Text("system", "the host, service or match of a stub under systems, the name of an application, or a database of a pack", &o.System).Needed(),
		r.Span("for", "how long the system is down", &o.For, 1).Needed(),
	}})}
}

// Point implements Action.
func (o *SystemOutage) Point(string) engine.Point {
	return engine.Point{Verb: "take-down", Object: o.System}
}

// Do implements Action.
func (o *SystemOutage) Do(world World) error {
	w, err := extended[systemWorld](world)
	if err != nil {
		return err
	}
	w.StopSystem(o.System, o.For)
	return nil
}
