package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// DeletionsEnd requires that every terminating object is removed within a time limit. Its keyword
// is deletionsComplete.
type DeletionsEnd struct{ Within time.Duration }

var _ = syntax.Add[DeletionsEnd](Words, syntax.Word{
	Name:  "deletionsComplete",
	About: "Every terminating object must be gone within the given time. This finds finalizers that are never removed.",
	Example: `name: deletions-complete
deletionsComplete: 1m`,
})

// Fields implements syntax.Part.
func (d *DeletionsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("deletionsComplete", "how long a deletion may take", &d.Within, 1)}
}

// Traits implements Demand.
func (d *DeletionsEnd) Traits() Traits { return Traits{Lasts: d.Within} }

func (d *DeletionsEnd) watch(c *compiled) checkState { return atEnd{c, d.evaluate} }

func (d *DeletionsEnd) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	since := map[engine.Ref]time.Duration{} // when each object started terminating
	last := map[engine.Ref]engine.Revision{}
	hasCompleted := false
	see := func(at time.Duration, all []engine.Change) {
		for _, c := range all {
			isGone := c.After == nil || c.Type == engine.Deleted
			if isGone && isSignificant(c) {
				hasCompleted = true
			}
			if _, known := since[c.Ref]; !isBeingDeleted(c.After) {
				delete(since, c.Ref)
			} else if last[c.Ref] = c.After; !known {
				since[c.Ref] = at
			}
		}
	}
	see(0, t.Given)
	for i := range t.Steps {
		see(t.Steps[i].At, t.Steps[i].Changes)
	}
	var stuck []engine.Ref
	for ref, at := range since {
		if m.deadline(at+d.Within) < t.End {
			stuck = append(stuck, ref)
		}
	}
	if len(stuck) == 0 {
		r := c.holds(t.End, "every deletion completed")
		for i := range t.Steps {
			s := &t.Steps[i]
			if s.Point.Process != engine.User {
				continue
			}
			for _, change := range s.Changes {
				if _, isPending := since[change.Ref]; isPending {
					r = r.Needs(fmt.Sprintf("the time to see whether the deletion of %s completes", change.Ref), false)
				}
			}
		}
		return r.Needs("a deletion", hasCompleted)
	}
	slices.SortFunc(stuck, func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(since[a], since[b]), cmp.Compare(a.String(), b.String()))
	})
	var lines []string
	for _, ref := range stuck {
		lines = append(lines, fmt.Sprintf("%s has been terminating since %s: its finalizers %v are never removed",
			ref, FormatTime(since[ref]), metadataOf(last[ref])["finalizers"]))
	}
	return c.fails(m.deadline(since[stuck[0]]+d.Within), lines...)
}

func isBeingDeleted(r engine.Revision) bool { return metadataOf(r)["deletionTimestamp"] != nil }

func metadataOf(r engine.Revision) map[string]any {
	if r == nil {
		return nil
	}
	meta, _ := r.Content()["metadata"].(map[string]any)
	return meta
}
