package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// LateReply delays the response to a write, but not the write itself. The write's watch event can then
// overtake the response.
type LateReply time.Duration

var _ = register[LateReply](syntax.Word{
	Name: "lateReply",
	About: "The API server commits a write at once, and its response arrives after the given time. The watch event of the write can " +
		"then reach the process before the response does.",
	Example: `point: "web-controller: create Pod default/web #1"
lateReply: 5ms`,
}, Search{Order: 19, Means: "a watch event that overtakes the response to its write, as on any API server"})

// Fields implements syntax.Part.
func (l *LateReply) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("lateReply", "the time from the commit to the response", (*time.Duration)(l), 1)}
}

// Apply implements engine.Effect.
func (l LateReply) Apply(d *engine.Decision) engine.Outcome { return d.ReplyLater(l.Lasts()) }

// Lasts returns how much the fault can extend a run.
func (l LateReply) Lasts() time.Duration { return time.Duration(l) }

// Text implements Effect.
func (l LateReply) Text() string {
	return "is executed, but its reply arrives " + syntax.ShortDuration(l.Lasts()) + " later"
}
