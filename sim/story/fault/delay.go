package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A delay postpones the step at a decision point. It is not an Effect, and can be combined with any
// fault.
type delay struct{ by time.Duration }

var _ = syntax.Add[delay](Words, syntax.Word{
	Name:  "delay",
	About: "Postpones the request, watch event or step. Later events on the same watch queue behind a delayed one.",
	Example: `point: "web-controller: deliver Pod default/web ADDED #1"
delay: 1s`,
})

// Fields implements syntax.Part.
func (d *delay) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("delay", "the length of the delay", &d.by, 1)}
}

// eventDelays are the delays that a search tries, those that expose most bugs first. One second
// outlasts the work of a simulated cluster component, 400 seconds nearly everything, and one minute
// short timeouts and grown backoffs. 20 ms only reorders adjacent steps.
var eventDelays = []time.Duration{time.Second, 400 * time.Second, time.Minute, 20 * time.Millisecond}

// requestDelays are the delays for requests and calls. All are below one minute, after which
// kube-apiserver times a request out.
var requestDelays = []time.Duration{time.Second, 20 * time.Millisecond, 30 * time.Second}

// isInFlight reports whether a decision point is a request or call, as opposed to a watch event or
// an internal step.
func isInFlight(p engine.Point) bool {
	switch p.Verb {
	case engine.VerbDeliver, engine.VerbWork, engine.VerbTimer, engine.VerbStart:
		return false
	}
	return p.Process != engine.User
}

// Delays returns the delays that a search tries at a decision point.
func Delays(p engine.Point) []time.Duration {
	if isInFlight(p) {
		return requestDelays
	}
	return eventDelays
}

// Late returns the faults that only delay the step at a decision point. The first three eventDelays
// expose different bugs, so a search tries all of them in its first round. A slow request exposes
// fewer bugs than a failed one, so request delays come in later rounds.
func Late(p engine.Point) []Trial {
	var all []Trial
	for i, d := range Delays(p) {
		turn := i / 3
		if isInFlight(p) {
			turn = i + 2
		}
		all = append(all, Trial{engine.Fault{Point: p.String(), Delay: d}, turn})
	}
	return all
}
