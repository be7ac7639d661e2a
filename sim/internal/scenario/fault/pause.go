package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Pause partitions a process from the network for this long, starting at this decision point. Its
// requests, calls and watch events wait.
type Pause time.Duration

var _ = register[Pause](syntax.Word{
	Name: "pause",
	About: "The process is cut off from the network for the given time. Its requests and watch events wait, while its timers keep " +
		"running.",
	Example: `point: "web-controller: update Pod default/web #1"
pause: 20s`,
}, Search{
	Order: 8,
	Means: "a temporary network partition, or a process that gets no CPU",
	Try:   func(m Moment) []engine.Effect { return only(m.works(), Pause(20*time.Second)) },
})

// Fields implements syntax.Part.
func (p *Pause) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("pause", "the length of the network partition", (*time.Duration)(p), 1)}
}

// Apply implements engine.Effect.
func (p Pause) Apply(d *engine.Decision) engine.Outcome { return d.CutOff(p.Lasts()) }

// Lasts returns how much the fault can extend a run.
func (p Pause) Lasts() time.Duration { return time.Duration(p) }

// Text implements Effect.
func (p Pause) Text() string {
	return "waits while its process is cut off from the network for " + syntax.ShortDuration(p.Lasts())
}
