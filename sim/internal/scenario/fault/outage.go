package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Outage takes the API server down for this long, for all of its clients.
type Outage time.Duration

// shortOutage is the outage that a search injects. A leader keeps its lease, and a program that exits
// without the API server does not get into a crash loop.
const shortOutage = 5 * time.Second

// After an outage an informer backs off twice: before it resumes its watch, and before it relists. The
// two waits grow with the outage, up to a minute each.
const (
	recoveryFactor = 8
	maxRecovery    = 2 * time.Minute
)

var _ = register[Outage](syntax.Word{
	Name: "outage",
	About: "The API server is down for the given time, from just before this decision point. The watches of all processes close, their " +
		"connections are refused, and the fakes and the timeline wait. Afterwards, a watch that resumes from an older resourceVersion gets " +
		"410 Gone.",
	Example: `point: "web-controller: update Pod default/web #1"
outage: 5s`,
}, Search{
	Order: 17,
	Means: "a restart of the only API server, as in a control plane upgrade",
	Try:   func(m Moment) []engine.Effect { return only(m.writesObjects(), Outage(shortOutage)) },
	round: func(Moment, int) int { return 3 },
})

// Fields implements syntax.Part.
func (o *Outage) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("outage", "how long the API server is down", (*time.Duration)(o), 1)}
}

// Apply implements engine.Effect.
func (o Outage) Apply(d *engine.Decision) engine.Outcome {
	return d.StopServer(time.Duration(o), o.recovery())
}

// recovery returns how long informers may need to reconnect after the outage.
func (o Outage) recovery() time.Duration {
	return recoveryFactor * min(time.Duration(o), maxRecovery/recoveryFactor)
}

// Lasts returns how much the fault can extend a run.
func (o Outage) Lasts() time.Duration { return time.Duration(o) + o.recovery() }

// Smaller implements smaller. No API server restarts in less than a second.
func (o Outage) Smaller() (all []engine.Effect) {
	for _, d := range shorter(time.Duration(o)) {
		all = append(all, only(d >= time.Second, Outage(d))...)
	}
	return all
}

// Text implements Effect.
func (o Outage) Text() string {
	return "meets an API server outage of " + syntax.ShortDuration(time.Duration(o)) + ": all watches close, and all requests fail"
}
