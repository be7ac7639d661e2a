package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Reset breaks the connection before the request is executed.
type Reset bool

var _ = register[Reset](syntax.Word{
	Name:  "reset",
	About: "The connection breaks before the request or call is executed.",
	Example: `point: "web-controller: get Pod default/web #1"
reset: true`,
}, Search{
	Order:   3,
	Means:   "a connection that breaks, as when an API server restarts",
	Try:     func(m Moment) []engine.Effect { return only(m.canFail() && (m.isRequest() || m.isCall()), Reset(true)) },
	Instead: Reset(true),
})

// Fields implements syntax.Part.
func (b *Reset) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("reset", "breaks the connection before the request is executed", (*bool)(b))}
}

// Apply implements engine.Effect.
func (Reset) Apply(d *engine.Decision) engine.Outcome { return d.Reset() }

// Text implements Effect.
func (Reset) Text() string { return "fails with a connection reset before it is executed" }
