package check

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Recreated allows a process to replace what it made at most so often.
type Recreated struct{ AtMost int }

var _ = syntax.Add[Recreated](Words, syntax.Word{
	Name: "maxRecreations",
	About: "No process makes objects and deletes them over and over: of a kind under one owner, it makes a new one after it deleted one at most so often. " +
		"Names do not matter.",
	Example: `name: keeps-what-it-makes
maxRecreations: 5`,
})

// Fields are those of the language.
func (r *Recreated) Fields(in *syntax.Reader) syntax.Fields {
	return syntax.Fields{in.Int("maxRecreations", "how often a process may do so", &r.AtMost, 0).Formerly("recreated")}
}

// Traits are what others have to know of it.
func (r *Recreated) Traits() Traits { return Traits{} }

func (r *Recreated) watch(c *compiled) state { return atEnd{c, r.judge} }

func (r *Recreated) judge(c *compiled, _ *Monitor, t *engine.Trace) Result {
	type place struct{ process, kind, owner string }
	made := map[engine.Ref]place{}
	empty := map[place]bool{} // the process deleted one, and made none since
	again := map[place]int{}
	for i := range t.Steps {
		s := &t.Steps[i]
		for _, change := range s.Changes {
			at, its := made[change.Ref]
			gone := change.After == nil || isBeingDeleted(change.After)
			switch {
			case its && gone:
				delete(made, change.Ref)
				empty[at] = empty[at] || at.process == s.Point.Process
			case change.Type == engine.Added && counts(change):
				at = place{s.Point.Process, change.Ref.Kind, ownersOf(change.After)}
				if made[change.Ref] = at; empty[at] {
					empty[at] = false
					again[at]++
				}
				if again[at] > r.AtMost {
					return c.failsAfter(s.At, s, fmt.Sprintf("%s makes %s at %s after it deleted another one %d times: expected at most %d",
						at.process, change.Ref, FormatTime(s.At), again[at], r.AtMost))
				}
			}
		}
	}
	return c.holds(t.End, fmt.Sprintf("nothing was made again more than %d times", r.AtMost))
}

// ownersOf identifies the owners of an object.
func ownersOf(r engine.Revision) (uids string) {
	owners, _ := metadataOf(r)["ownerReferences"].([]any)
	for _, o := range owners {
		reference, _ := o.(map[string]any)
		uids += fmt.Sprint(reference["uid"], " ")
	}
	return uids
}
