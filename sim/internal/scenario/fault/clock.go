package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Clock skews the clock of a process from this decision point on: ahead if positive, behind if
// negative.
type Clock time.Duration

var _ = register[Clock](syntax.Word{
	Name: "clock",
	About: "Skews the clock of the process from this decision point on: ahead, or behind if the offset is negative. Timestamps that the " +
		"process writes to the API are shifted by the offset, and those that it reads by the opposite. Its timers and the times in its" +
		" own memory are not affected.",
	Example: `point: "web-controller: start #1"
clock: -10m`,
}, Search{
	Order: 7,
	Means: "a node with a skewed clock",
	Try: func(m Moment) []engine.Effect {
		// Try skews that are smaller and larger than the timeouts that controllers typically
		// compute from timestamps.
		return only(m.Verb == engine.VerbStart && m.N == 1,
			Clock(30*time.Second), Clock(-30*time.Second), Clock(10*time.Minute), Clock(-10*time.Minute))
	},
})

// Fields implements syntax.Part.
func (c *Clock) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Offset("clock", "the skew of the process's clock", (*time.Duration)(c))}
}

// Apply implements engine.Effect.
func (c Clock) Apply(d *engine.Decision) engine.Outcome {
	d.SetClock(time.Duration(c))
	return d.Run()
}

// Text implements Effect.
func (c Clock) Text() string {
	off := syntax.ShortDuration(time.Duration(c).Abs())
	if c < 0 {
		return "runs with its process's clock " + off + " behind from then on"
	}
	return "runs with its process's clock " + off + " ahead from then on"
}
