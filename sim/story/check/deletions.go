package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// DeletionsEnd demands that what is being deleted is gone some time later.
type DeletionsEnd struct{ Within time.Duration }

var _ = syntax.Add[DeletionsEnd](Words, syntax.Word{
	Name:  "deletionsComplete",
	About: "Every object that is being deleted is gone some time later: nobody forgets its finalizer.",
	Example: `name: deletions-end
deletionsComplete: 1m`,
})

// Fields are those of the language.
func (d *DeletionsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("deletionsComplete", "how long it may take", &d.Within, 1).Formerly("deletionsEnd")}
}

// Traits are what others have to know of it.
func (d *DeletionsEnd) Traits() Traits { return Traits{Lasts: d.Within} }

func (d *DeletionsEnd) watch(c *compiled) state { return atEnd{c, d.judge} }

func (d *DeletionsEnd) judge(c *compiled, m *Monitor, t *engine.Trace) Result {
	since := map[engine.Ref]time.Duration{} // it is being deleted
	last := map[engine.Ref]engine.Revision{}
	see := func(at time.Duration, all []engine.Change) {
		for _, c := range all {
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
		return c.holds(t.End, "every deletion came to its end")
	}
	slices.SortFunc(stuck, func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(since[a], since[b]), cmp.Compare(a.String(), b.String()))
	})
	var lines []string
	for _, ref := range stuck {
		lines = append(lines, fmt.Sprintf("%s is being deleted since %s, and still there: nobody removes its finalizers %v",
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
