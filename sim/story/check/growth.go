package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// GrowthEnds demands that the number of objects does not grow for ever.
type GrowthEnds struct{ Within time.Duration }

// growing is how many new objects of a kind are no late-comers any more.
const growing = 3

var _ = syntax.Add[GrowthEnds](Words, syntax.Word{
	Name: "noGrowth",
	About: "Some time after the last event of the timeline, no process goes on making objects: from then on there are never three more of a kind. " +
		"Leases and Events do not count.",
	Example: `name: growth-ends
noGrowth: 1m`,
})

// Fields are those of the language.
func (g *GrowthEnds) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noGrowth", "how long after the last event it may take", &g.Within, 1).Formerly("growthEnds")}
}

// Traits are what others have to know of it.
func (g *GrowthEnds) Traits() Traits { return Traits{Lasts: g.Within} }

func (g *GrowthEnds) watch(c *compiled) state { return c.afterwards(g.Within, g.judge) }

func (g *GrowthEnds) judge(a *aftermath) Result {
	type sort struct{ process, kind string }
	made := map[engine.Ref]sort{} // and still there
	more := map[sort]int{}
	for i := range a.steps {
		s := &a.steps[i]
		for _, c := range s.Changes {
			switch of, ours := made[c.Ref]; {
			case c.Type == engine.Deleted && ours:
				delete(made, c.Ref)
				more[of]--
			case c.Type == engine.Added && counts(c):
				of = sort{s.Point.Process, c.Ref.Kind}
				made[c.Ref] = of
				if more[of]++; more[of] == growing {
					return a.failsAfter(s.At, s, fmt.Sprintf("%s makes one %s after the other, the last at %s: expected no more from %s on",
						of.process, of.kind, FormatTime(a.lastMade(of.process, of.kind)), FormatTime(a.from)))
				}
			}
		}
	}
	return a.holds(a.end, "nothing grew after "+FormatTime(a.from))
}

// lastMade is when a process made an object of a kind for the last time.
func (a *aftermath) lastMade(process, kind string) (at time.Duration) {
	for i := range a.steps {
		for _, c := range a.steps[i].Changes {
			if a.steps[i].Point.Process == process && c.Type == engine.Added && c.Ref.Kind == kind {
				at = a.steps[i].At
			}
		}
	}
	return at
}
