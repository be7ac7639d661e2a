package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Evict requests the eviction of a pod, or of all pods that match a selector, as kubectl drain
// does.
type Evict struct{ Name, Selector string }

var _ = syntax.Add[Evict](Words, syntax.Word{
	Name:  "evict",
	About: "Evicts a pod, as kubectl drain does. A PodDisruptionBudget or an admission hook may deny the eviction.",
	Example: `at: 10s
evict: default/web`,
})

// Fields implements syntax.Part.
func (e *Evict) Fields(r *syntax.Reader) syntax.Fields {
	const about = "the pod, or a selector of pods"
	return syntax.Fields{r.Key("evict", about, &e.Name, new("Pod")).OrMapping(r.Mapping("evict", about, syntax.Mapping{
		What: "the eviction", Fields: syntax.Fields{r.Selector("selector", "all pods with these labels; at least one must match", &e.Selector).Needed()},
	}))}
}

// Point implements Action.
func (e *Evict) Point(string) engine.Point {
	return engine.Point{Verb: "evict", Kind: "Pod", Object: e.Name, Detail: e.Selector}
}

// Do implements Action.
func (e *Evict) Do(w World) error { return each(w, "Pod", e.Name, e.Selector, w.Evict) }
