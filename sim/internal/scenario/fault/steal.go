package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Steal gives the leader's Lease to the next replica just before this decision point. The old
// leader notices at its next renewal.
type Steal bool

var _ = register[Steal](syntax.Word{
	Name: "steal",
	About: "Another replica takes the leader's Lease just before this decision point. The old leader notices at its next renewal. " +
		"A program that chooses its own identity does not recognize the new holder, so the next leader starts once the Lease has expired.",
	Example: `point: "web-controller-1: update Pod default/web #1"
steal: true`,
}, Search{
	Order: 9,
	Means: "a leader that could not renew its lease in time",
	Try:   func(m Moment) []engine.Effect { return only(m.works() && m.Elects, Steal(true)) },
})

// Fields implements syntax.Part.
func (s *Steal) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("steal", "gives the leader's Lease to another replica", (*bool)(s))}
}

// Rules implements syntax.Ruled. The scenario needs a controller with leader election.
func (s *Steal) Rules(r *syntax.Reader) []syntax.Rule {
	return needs(r, "steal", func(at syntax.Pos) {
		if len(r.Leases.All()) == 0 && !r.Leases.Broken {
			r.Errorf(at, "steal: no controller uses leader election: expected one with replicas and leaderElection")
		}
	})
}

// Apply implements engine.Effect.
func (Steal) Apply(d *engine.Decision) engine.Outcome { return d.StealLease() }

// Text implements Effect.
func (Steal) Text() string { return "happens just after another replica took over the lease" }
