package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Break closes a watch instead of delivering an event.
type Break string

// The values of Break. With Again, the client resumes the watch from its last resourceVersion. With
// Gone, it gets 410 Gone and relists.
const (
	Again Break = "again"
	Gone  Break = "gone"
)

var _ = register[Break](syntax.Word{
	Name: "break",
	About: "The watch is closed instead of delivering the event. With again, the client resumes from its last resourceVersion. With gone," +
		" it gets 410 Gone and relists.",
	Example: `point: "web-controller: deliver Pod default/web MODIFIED #1"
break: gone`,
}, Search{
	Order: 1,
	Means: "a watch that is closed, as happens every few minutes and when an API server restarts",
	Try: func(m Moment) []engine.Effect {
		return only(m.Verb == engine.VerbDeliver, Again, Gone)
	},
	Instead: Again,
})

// Fields implements syntax.Part.
func (b *Break) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.OneOf("break", "whether the client can resume the closed watch (again) or must relist (gone)", (*string)(b), string(Again), string(Gone))}
}

// Apply implements engine.Effect.
func (b Break) Apply(d *engine.Decision) engine.Outcome { return d.Break(b == Gone) }

// Text implements Effect.
func (b Break) Text() string {
	if b == Gone {
		return "is not sent: the watch closes with 410 Gone, and the client relists"
	}
	return "is interrupted: the watch closes, and the client resumes it"
}

// Smaller implements smaller.
func (b Break) Smaller() []engine.Effect { return only(b == Gone, Again) }
