package check

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// AtMost limits the number of objects that exist at the same time.
type AtMost struct{ Bounds []Bound }

// A Bound limits how many objects of a kind exist at once, regardless of their names: either per
// owner of kind Under, or among those that the process By created. For objects that are created
// periodically, the limit is Count at time From and grows by Count after each interval Every.
type Bound struct {
	Count int             `json:"count"`
	Kind  string          `json:"kind"`
	Under string          `json:"under,omitempty"`
	By    string          `json:"by,omitempty"`
	Every metav1.Duration `json:"every,omitzero"`
	From  metav1.Duration `json:"from,omitzero"`
}

// at returns the maximum number of objects at the given virtual time.
func (b *Bound) at(now time.Duration) int {
	if b.Every.Duration == 0 || now < b.From.Duration {
		return b.Count
	}
	return b.Count * int(1+(now-b.From.Duration)/b.Every.Duration)
}

var _ = syntax.Add[AtMost](Words, syntax.Word{
	Name: "atMost",
	About: "Limits how many objects of a kind exist at once, either per owner of another kind or among those that a process created. " +
		"Terminating objects do not count, and names are ignored. For objects that are created periodically, set every: the limit then" +
		" grows by count in each period.",
	Example: `name: no-more-than-needed
atMost:
  - {count: 3, kind: Pod, under: Node}
  - {count: 1, kind: Lease, by: web-controller}
  - {count: 1, kind: Pod, under: Widget, every: 1m, from: 59s}`,
})

// Fields implements syntax.Part.
func (a *AtMost) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{syntax.List(r, "atMost", "the limits", &a.Bounds, func(b *Bound) syntax.Mapping {
		return syntax.Mapping{What: "the bound", Fields: syntax.Fields{
			r.Int("count", "the maximum number of objects", &b.Count, 0).Needed(),
			r.Kind("kind", "the kind to count", &b.Kind).Needed(),
			r.Kind("under", "count per owner of this kind", &b.Under),
			r.Process("by", "count the objects that this process created", &b.By),
			r.Duration("every", "the period after which the limit grows by count", &b.Every.Duration, 1),
			r.Duration("from", "when the first period begins; defaults to the start of the run", &b.From.Duration, 0),
		}, Rules: []syntax.Rule{syntax.ExactlyOne("which objects to count", "under", "by")}}
	})}
}

// Traits implements Demand.
func (a *AtMost) Traits() Traits { return Traits{} }

func (a *AtMost) watch(c *compiled) checkState { return atEnd{c, a.evaluate} }

func (a *AtMost) evaluate(c *compiled, _ *Monitor, t *engine.Trace) Result {
	allowed := map[Bound]*Bound{}
	for i := range a.Bounds {
		b := &a.Bounds[i]
		allowed[Bound{Kind: b.Kind, Under: b.Under, By: b.By}] = b
	}
	there := newObjectCounter(t)
	counted := map[Bound]bool{}
	for f := range there.members {
		counted[f.bound()] = true
	}
	for i := range t.Steps {
		s := &t.Steps[i]
		for j := range s.Changes {
			for _, f := range there.apply(makerOf(s, &s.Changes[j]), &s.Changes[j]) {
				counted[f.bound()] = true
				bound := allowed[f.bound()]
				if all := there.members[f]; bound != nil && len(all) > bound.at(s.At) {
					return c.failsAfter(s.At, s, fmt.Sprintf("%s at %s creates too many objects of kind %s: expected at most %d, found %d",
						s.Point, FormatTime(s.At), f, bound.at(s.At), len(all)), fmt.Sprintf("  %v", all))
				}
			}
		}
	}
	r := c.holds(t.End, "no limit was exceeded")
	for _, b := range a.Bounds {
		if b.Count > 0 { // a limit of 0 says that the absence is meant
			r = r.Needs(b.subject(), counted[Bound{Kind: b.Kind, Under: b.Under, By: b.By}])
		}
	}
	return r
}

// subject describes one of the objects that the bound counts.
func (b *Bound) subject() string {
	if b.By != "" {
		return fmt.Sprintf("an object of kind %s that %s creates", b.Kind, b.By)
	}
	return fmt.Sprintf("an object of kind %s with an owner of kind %s", b.Kind, b.Under)
}

func (f objectGroup) String() string {
	if f.by != "" {
		return fmt.Sprintf("%s by %s", f.kind, f.by)
	}
	return fmt.Sprintf("%s owned by %s", f.kind, f.owner)
}
