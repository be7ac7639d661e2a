package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Unavailable rejects a request with a 503 that client-go does not retry.
type Unavailable bool

var _ = register[Unavailable](syntax.Word{
	Name: "unavailable",
	About: "The API server rejects the request with 503 Service Unavailable and does not execute it. The response has no Retry-After " +
		"header, so client-go returns the error to the controller.",
	Example: `point: "web-controller: update Pod default/web #1"
unavailable: true`,
}, Search{
	Order: 15,
	Means: "an API server, or a proxy in front of it, that briefly cannot serve requests",
	Try:   func(m Moment) []engine.Effect { return only(m.isRequest(), Unavailable(true)) },
	round: func(m Moment, _ int) int {
		if m.changes() {
			return 4
		}
		return 2
	},
})

// Fields implements syntax.Part.
func (u *Unavailable) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("unavailable", "rejects the request with a 503 that has no Retry-After header", (*bool)(u))}
}

// Apply implements engine.Effect.
func (Unavailable) Apply(d *engine.Decision) engine.Outcome { return d.Unavailable() }

// Text implements Effect.
func (Unavailable) Text() string {
	return "is refused with 503 Service Unavailable, which client-go does not retry"
}
