package realtime

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A Pace says when the engine's clock may jump to the next planned step.
type Pace struct {
	// Quiet is the real time without progress after which the cluster counts as converged.
	Quiet time.Duration
	// Patience, if not 0, is the real time after which a step of the timeline is followed by the next, even if the
	// cluster never converges. An operator may write the time of its last poll for ever.
	Patience time.Duration
	// Unhurried allows jumps only before the first step of the timeline.
	Unhurried bool
}

// progress tells the steps in which something happens from those of a converged cluster, such as polls and heartbeats.
type progress struct {
	// asked holds the requests that each process has made since its start. A process that is starting changes nothing,
	// but makes new requests.
	asked map[string]map[engine.Point]bool
	// leading holds the processes that have written a Lease. Until the first does, a new leader is awaited.
	leading map[string]bool
}

func (p *progress) madeIn(s *engine.Step) bool {
	process, name := s.Point.Process, s.Point
	if p.asked == nil {
		p.asked, p.leading = map[string]map[engine.Point]bool{}, map[string]bool{}
	}
	if s.Point.Verb == engine.VerbStart || s.Point.Verb == engine.VerbStop {
		p.asked[process] = map[engine.Point]bool{}
		delete(p.leading, process)
		return true
	}
	name.N = 0
	if asked := p.asked[process]; asked != nil && s.Point.Verb != engine.VerbDeliver {
		if s.Point.Kind == "Lease" && len(s.Changes) > 0 {
			p.leading[process] = true
		}
		if s.Point.Kind == "Lease" && len(p.leading) == 0 || !asked[name] && s.Point.Kind != "Event" {
			asked[name] = true
			return true
		}
	}
	return process == engine.User || slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
		return c.After == nil || !state.IsHeartbeat(c.Ref, c.After.Content())
	})
}

// reaction is the longest pause within one reaction of a process to an event or a timer, in a simulated run.
const reaction = 200 * time.Millisecond

// A Timer is a wait of a process, which no jump of the engine's clock can shorten.
type Timer struct {
	Process string
	Length  time.Duration
}

// LongestTimer returns the longest time for which a process of a simulated run did nothing, and then made progress on
// its own. A real run must stay quiet for longer before it counts as converged. Timers that fire after until are left
// out, and so are those longer than limit.
func LongestTimer(t *engine.Trace, until, limit time.Duration) (longest Timer) {
	var p progress
	last, slept := map[string]time.Duration{}, map[string]time.Duration{}
	var latest time.Duration // of any progress
	for i := range t.Steps {
		s := &t.Steps[i]
		process, made := s.Point.Process, p.madeIn(s)
		isHeartbeat := s.Point.Kind == "Lease" || s.Point.Kind == "Event"
		switch {
		case s.Point.Verb == engine.VerbStart || isHeartbeat && !made:
			slept[process] = 0
		case s.Point.Verb == engine.VerbDeliver:
			if s.At-last[process] > reaction {
				slept[process] = 0
			}
		case p.asked[process] != nil && isRequest(s) && s.Raised-last[process] > reaction:
			slept[process] = max(s.Raised-last[process], s.Raised-latest)
		}
		if !isHeartbeat || made {
			last[process] = s.At
		}
		if made {
			latest = s.At
			if slept[process] > longest.Length && slept[process] <= limit && s.At <= until && isRequest(s) {
				longest = Timer{process, slept[process]}
			}
		}
	}
	return longest
}

// isRequest reports whether a step is a request or a call.
func isRequest(s *engine.Step) bool { return s.Status() != 0 || s.Point.Verb == engine.VerbCall }
