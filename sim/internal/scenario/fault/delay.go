package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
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

// watchDelays are the delays that a search tries for a watch event. A longer silence is a Stall.
var watchDelays = []time.Duration{time.Second, LongestLag, 20 * time.Millisecond}

// eventDelays are the delays that a search tries for the user and for the work of a component, those that expose most bugs first. One second
// outlasts the work of a simulated cluster component, 400 seconds nearly everything, and one minute
// short timeouts and grown backoffs. 20 ms only reorders adjacent steps.
var eventDelays = []time.Duration{time.Second, 400 * time.Second, time.Minute, 20 * time.Millisecond}

// requestDelays are the delays for requests and calls. All are below one minute, after which
// kube-apiserver times a request out.
var requestDelays = []time.Duration{time.Second, 20 * time.Millisecond, 30 * time.Second}

// IsInFlight reports whether a decision point is a request or call, as opposed to a watch event or
// an internal step.
func IsInFlight(p engine.Point) bool {
	switch p.Verb {
	case engine.VerbDeliver, engine.VerbWork, engine.VerbTimer, engine.VerbStart:
		return false
	}
	return p.Process != engine.User
}

// Delays returns the delays that a search tries at a decision point.
func Delays(p engine.Point) []time.Duration {
	switch {
	case IsInFlight(p):
		return requestDelays
	case p.Verb == engine.VerbDeliver:
		return watchDelays
	}
	return eventDelays
}

// Late returns the faults that only delay the step at a decision point. The delays of a second or more
// expose different bugs, so a search tries all of them in its first round. A slow request exposes
// fewer bugs than a failed one, so request delays come in later rounds.
func Late(p engine.Point) []Trial {
	var all []Trial
	for i, d := range Delays(p) {
		turn := 0
		switch {
		case IsInFlight(p):
			turn = i + 2
		case d < time.Second:
			turn = 1
		}
		all = append(all, Trial{engine.Fault{Point: p.String(), Delay: d}, turn})
	}
	return all
}
