package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// LeaderStops requires that a replica that has lost a Lease stops writing in time.
type LeaderStops struct {
	Lease string
	// Within is how long the replica may still send writes. Zero means twice the Lease's duration.
	Within time.Duration
	// Kinds are the kinds that only the leader may write. None means all.
	Kinds []string
}

var _ = syntax.Add[LeaderStops](Words, syntax.Word{
	Name: "leaderStops",
	About: "A replica that has lost the Lease must stop changing objects in time, until it leads again or restarts. It cannot notice " +
		"the loss before its renew deadline, so writes that it sends until then are allowed, however late they arrive. Events and " +
		"Leases are ignored, and so are replicas that have not led since they started.",
	Example: `name: old-leader-stops
leaderStops: default/web
noticeWithin: 30s
kinds: [Pod]`,
})

// Fields implements syntax.Part.
func (l *LeaderStops) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		leaseField(r, "leaderStops", &l.Lease),
		r.Duration("noticeWithin", "how long after the loss the replica may still send writes; defaults to twice the duration of the Lease", &l.Within, 1),
		r.KindList("kinds", "the kinds that only the leader may write; defaults to all", &l.Kinds),
	}
}

// Traits implements Demand.
func (l *LeaderStops) Traits() Traits { return Traits{} }

func (l *LeaderStops) watch(c *compiled) checkState { return atEnd{c, l.evaluate} }

func (l *LeaderStops) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	election := state.BeginElection(t, l.Lease, m.spec.replicas[l.Lease])
	hasLost := false // a replica has lost the Lease, and the run has outlasted its time to notice
	for i := range t.Steps {
		s := &t.Steps[i]
		within := l.Within
		if within == 0 {
			within = 2 * election.Duration
		}
		if term, _ := election.Term(s.Point.Process); term.Ended > 0 && s.Raised > term.Ended+within && l.covers(s) {
			return c.failsAfter(s.At, s, fmt.Sprintf("a replica keeps writing after it lost the lease %s: expected it to stop within %s\nit lost the lease at %s; %s was sent at %s",
				l.Lease, syntax.ShortDuration(within), FormatTime(term.Ended), s.Point, FormatTime(s.Raised)))
		}
		election.Observe(s)
		for _, replica := range m.spec.replicas[l.Lease] {
			if term, _ := election.Term(replica); term.Ended > 0 && term.Ended+within < t.End {
				hasLost = true
			}
		}
	}
	r := c.holds(t.End, "no replica kept writing after it lost the lease")
	r.Vacuous = election.Duration == 0
	return r.Needs("a replica that loses the lease early enough to overstay", hasLost)
}

// covers reports whether a step is a write that only the leader may make.
func (l *LeaderStops) covers(s *engine.Step) bool {
	return engine.IsWrite(s.Point.Verb) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
		return !Heartbeat(c.Ref, nil) && (len(l.Kinds) == 0 || slices.Contains(l.Kinds, c.Ref.Kind))
	})
}
