package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Stale serves a list with resourceVersion=0 from a kube-apiserver replica that lags by this much.
// The following watch continues once the replica has caught up.
type Stale time.Duration

// behind is how far the kube-apiserver replica lags in the stale reads that a search injects.
const behind = 30 * time.Second

const stale = "stale" // the fault's keyword, which is also a field of the crash fault

var _ = register[Stale](syntax.Word{
	Name: "stale",
	About: "A list with resourceVersion=0 is served by a kube-apiserver replica that lags by the given time. The following watch " +
		"continues once the replica has caught up. Combined with crash, this applies to all such lists of the restarted process.",
	Example: `point: "web-controller: list Pod #2"
stale: 30s`,
}, Search{
	Order: 10,
	Means: "a replica of kube-apiserver that lags behind the others",
	Try: func(m Moment) []engine.Effect {
		switch {
		case !m.Lags || m.Kind == "Lease":
			return nil
		case m.Verb == "list":
			return []engine.Effect{Stale(behind)}
		}
		return only(m.works(), Crash{When: After, Restart: restart, Stale: behind})
	},
})

// Fields implements syntax.Part.
func (s *Stale) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration(stale, "the lag of the kube-apiserver replica that serves the list", (*time.Duration)(s), 1)}
}

// Rules implements syntax.Ruled. The scenario needs several kube-apiserver replicas.
func (s *Stale) Rules(r *syntax.Reader) []syntax.Rule { return needsReplicas(r, stale) }

// needsReplicas returns the rule that a scenario with the field has several kube-apiserver replicas.
func needsReplicas(r *syntax.Reader, field string) []syntax.Rule {
	return needs(r, field, func(at syntax.Pos) {
		if r.FrontEnds < 2 {
			r.Errorf(at, "%s: a stale read needs several kube-apiserver replicas: expected kube-apiserver.replicas: 2 in given.settings", field)
		}
	})
}

// Apply implements engine.Effect.
func (s Stale) Apply(d *engine.Decision) engine.Outcome { return d.Lag(s.Lasts()) }

// Lasts returns how much the fault can extend a run.
func (s Stale) Lasts() time.Duration { return time.Duration(s) }

// Text implements Effect.
func (s Stale) Text() string {
	return "returns state that is " + syntax.ShortDuration(s.Lasts()) + " old"
}
