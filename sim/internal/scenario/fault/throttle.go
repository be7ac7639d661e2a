package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Throttle rejects a request and its retries with 429 for this long.
type Throttle time.Duration

// pastRetries outlasts client-go's ten retries, which come one second apart.
const pastRetries = 11 * time.Second

var _ = register[Throttle](syntax.Word{
	Name: "throttle",
	About: "For the given time, the API server rejects this request and its retries with 429 Too Many Requests and Retry-After: 1. " +
		"client-go retries ten times, so the controller sees the error only if that lasts more than 10s.",
	Example: `point: "web-controller: update Pod default/web #1"
throttle: 11s`,
}, Search{
	Order: 16,
	Means: "an overloaded API server whose priority and fairness rules reject the controller's requests",
	Try: func(m Moment) []engine.Effect {
		// Leader election and informers have retries of their own.
		return only(m.isRequest() && m.Kind != "Lease" && m.Verb != "watch", Throttle(pastRetries))
	},
	round: func(Moment, int) int { return 5 },
})

// Fields implements syntax.Part.
func (t *Throttle) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("throttle", "how long the request and its retries are rejected", (*time.Duration)(t), 1)}
}

// Apply implements engine.Effect.
func (t Throttle) Apply(d *engine.Decision) engine.Outcome { return d.Throttle(t.Lasts()) }

// Lasts returns how much the fault can extend a run.
func (t Throttle) Lasts() time.Duration { return time.Duration(t) }

// Text implements Effect.
func (t Throttle) Text() string {
	return "is refused with 429 Too Many Requests, as are its retries for " + syntax.ShortDuration(t.Lasts())
}
