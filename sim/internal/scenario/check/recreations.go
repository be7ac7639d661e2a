package check

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Recreated limits how often a process deletes an object that it created and creates a replacement.
// Its keyword is maxRecreations.
type Recreated struct{ AtMost int }

var _ = syntax.Add[Recreated](Words, syntax.Word{
	Name: "maxRecreations",
	About: "Limits how often a process deletes an object that it created and then creates another of the same kind with the same owners. " +
		"Names are ignored.",
	Example: `name: few-recreations
maxRecreations: 5`,
})

// Fields implements syntax.Part.
func (r *Recreated) Fields(in *syntax.Reader) syntax.Fields {
	return syntax.Fields{in.Int("maxRecreations", "the maximum number of recreations", &r.AtMost, 0)}
}

// Traits implements Demand.
func (r *Recreated) Traits() Traits { return Traits{} }

func (r *Recreated) watch(c *compiled) checkState { return atEnd{c, r.evaluate} }

func (r *Recreated) evaluate(c *compiled, _ *Monitor, t *engine.Trace) Result {
	type place struct{ process, kind, owner string }
	made := map[engine.Ref]place{}
	empty := map[place]bool{} // where the process deleted an object and has not replaced it yet
	again := map[place]int{}
	hasCreated := false
	for i := range t.Steps {
		s := &t.Steps[i]
		for _, change := range s.Changes {
			at, its := made[change.Ref]
			gone := change.After == nil || isBeingDeleted(change.After)
			switch {
			case its && gone:
				delete(made, change.Ref)
				empty[at] = empty[at] || at.process == s.Point.Process
			case change.Type == engine.Added && isSignificant(change):
				hasCreated = hasCreated || s.Point.Process != engine.User
				at = place{s.Point.Process, change.Ref.Kind, strings.Join(jsonobj.OwnerUIDs(change.After.Content()), " ")}
				if made[change.Ref] = at; empty[at] {
					empty[at] = false
					again[at]++
				}
				if again[at] > r.AtMost {
					return c.failsAfter(s.At, s, fmt.Sprintf("%s creates %s at %s, replacing an object that it deleted; this happened %d times: expected at most %d",
						at.process, change.Ref, FormatTime(s.At), again[at], r.AtMost))
				}
			}
		}
	}
	return c.holds(t.End, fmt.Sprintf("no object was recreated more than %d times", r.AtMost)).Needs("an object that a process creates", hasCreated)
}
