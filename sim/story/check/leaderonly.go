package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// LeaderOnly requires that, among the replicas that compete for a Lease, only the holder changes
// objects. Lease is the key of that Lease.
type LeaderOnly struct{ Lease string }

var _ = syntax.Add[LeaderOnly](Words, syntax.Word{
	Name: "leaderOnly",
	About: "Among replicas with leader election, only the holder of the Lease may change objects. The holder is the one recorded in the " +
		"API server, whatever the replicas believe.",
	Example: `name: one-leads
leaderOnly: default/web`,
})

// Fields implements syntax.Part.
func (l *LeaderOnly) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Name("leaderOnly", "the Lease, as given in a controller's leaderElection", &l.Lease, func(name syntax.Name) {
		r.Refer(name, "leaderElection lease", &r.Leases)
	})}
}

// Traits implements Demand.
func (l *LeaderOnly) Traits() Traits { return Traits{} }

func (l *LeaderOnly) watch(c *compiled) state { return atEnd{c, l.evaluate} }

func (l *LeaderOnly) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	lease := engine.ParseKey("Lease", l.Lease)
	replicas := m.spec.replicas[l.Lease]
	holder, led := holderAfter("", t.Given, lease), 0
	for i := range t.Steps {
		s := &t.Steps[i]
		if slices.Contains(replicas, s.Point.Process) && changesOther(s, lease) {
			if s.Point.Process != holder {
				return c.failsAfter(s.At, s, fmt.Sprintf("%s at %s changes %s, but %s holds the lease %s",
					s.Point, FormatTime(s.At), s.Changes[0].Ref, cmp.Or(holder, "no replica"), l.Lease))
			}
			led++
		}
		holder = holderAfter(holder, s.Changes, lease)
	}
	r := c.holds(t.End, fmt.Sprintf("%d changes, all by the lease holder", led))
	r.Vacuous = led == 0
	return r
}

// changesOther reports whether a step changes an object other than the Lease.
func changesOther(s *engine.Step, lease engine.Ref) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref != lease })
}

// holderAfter returns the holder of the Lease after the given changes.
func holderAfter(holder string, changes []engine.Change, lease engine.Ref) string {
	for _, c := range changes {
		if c.Ref != lease {
			continue
		}
		holder = ""
		if c.After != nil {
			spec, _ := c.After.Content()["spec"].(map[string]any)
			holder, _ = spec["holderIdentity"].(string)
		}
	}
	return holder
}
