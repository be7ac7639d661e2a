package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// LeaderOnly requires that, among the replicas that compete for a Lease, only the holder changes
// objects. Lease is the key of that Lease.
type LeaderOnly struct{ Lease string }

var _ = syntax.Add[LeaderOnly](Words, syntax.Word{
	Name: "leaderOnly",
	About: "Among replicas with leader election, only the holder of the Lease may change objects. The holder is the one recorded in the " +
		"API server, whatever the replicas believe. A correct leader whose Lease is stolen fails this check until it notices; " +
		"leaderStops allows for that.",
	Example: `name: one-leads
leaderOnly: default/web`,
})

// Fields implements syntax.Part.
func (l *LeaderOnly) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{leaseField(r, "leaderOnly", &l.Lease)}
}

func leaseField(r *syntax.Reader, keyword string, to *string) syntax.Field {
	return r.Name(keyword, "the Lease, as given in a controller's leaderElection", to, func(name syntax.Name) {
		r.Refer(name, "leaderElection lease", &r.Leases)
	})
}

// Traits implements Demand.
func (l *LeaderOnly) Traits() Traits { return Traits{} }

func (l *LeaderOnly) watch(c *compiled) checkState { return atEnd{c, l.evaluate} }

func (l *LeaderOnly) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	replicas := m.spec.replicas[l.Lease]
	election, led := state.BeginElection(t, l.Lease, replicas), 0
	for i := range t.Steps {
		s := &t.Steps[i]
		if slices.Contains(replicas, s.Point.Process) && changesOther(s, election.Ref) {
			if s.Point.Process != election.Holder {
				return c.failsAfter(s.At, s, fmt.Sprintf("%s at %s changes %s, but %s holds the lease %s",
					s.Point, FormatTime(s.At), s.Changes[0].Ref, cmp.Or(election.Holder, "no replica"), l.Lease))
			}
			led++
		}
		election.Observe(s)
	}
	r := c.holds(t.End, fmt.Sprintf("%d changes, all by the lease holder", led))
	r.Vacuous = led == 0
	return r
}

// changesOther reports whether a step changes an object other than the Lease.
func changesOther(s *engine.Step, lock engine.Ref) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref != lock })
}
