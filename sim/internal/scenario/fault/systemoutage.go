package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// CalleeOutage takes the external system that a call goes to down for this long, for all of its clients.
type CalleeOutage time.Duration

var _ = register[CalleeOutage](syntax.Word{
	Name: "systemOutage",
	About: "The external system that a call goes to is down for the given time, from just before the call. The effect is that of the " +
		"timeline event of this name.",
	Example: `point: "web-controller: call cloud.example /v1/instances POST #1"
systemOutage: 10s`,
}, Search{
	Order: 21,
	Means: "a restart or a failover of an external system, such as a database",
})

// Fields implements syntax.Part.
func (o *CalleeOutage) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("systemOutage", "how long the system is down", (*time.Duration)(o), 1)}
}

// Apply implements engine.Effect.
func (o CalleeOutage) Apply(d *engine.Decision) engine.Outcome {
	return d.StopCallee(time.Duration(o), o.recovery())
}

// recovery returns how long a client may wait after the outage. A back-off that doubles has grown to the outage's length.
func (o CalleeOutage) recovery() time.Duration { return time.Duration(o) }

// Lasts returns how much the fault can extend a run.
func (o CalleeOutage) Lasts() time.Duration { return time.Duration(o) + o.recovery() }

// Text implements Effect.
func (o CalleeOutage) Text() string {
	return "meets an outage of that system for " + syntax.ShortDuration(time.Duration(o)) + ": its connections close, and all calls fail"
}
