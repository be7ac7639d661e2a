package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// GrowthEnds requires that the number of objects stops growing. Its keyword is noGrowth.
type GrowthEnds struct{ Within time.Duration }

// growthThreshold is the number of additional objects of a kind at which the check fails. Fewer may
// just be late.
const growthThreshold = 3

var _ = syntax.Add[GrowthEnds](Words, syntax.Word{
	Name: "noGrowth",
	About: "Starting the given time after the last timeline event, no process may increase the number of objects of a kind by three or " +
		"more. Leases and Events do not count.",
	Example: `name: no-growth
noGrowth: 1m`,
})

// Fields implements syntax.Part.
func (g *GrowthEnds) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noGrowth", "the time allowed for convergence after the last timeline event", &g.Within, 1)}
}

// Traits implements Demand.
func (g *GrowthEnds) Traits() Traits { return Traits{Lasts: g.Within} }

func (g *GrowthEnds) watch(c *compiled) checkState { return c.afterSettling(g.Within, g.evaluate) }

func (g *GrowthEnds) evaluate(a *settledPeriod) Result {
	type sort struct{ process, kind string }
	made := map[engine.Ref]sort{} // new objects that still exist
	more := map[sort]int{}
	for i := range a.steps {
		s := &a.steps[i]
		for _, c := range s.Changes {
			switch of, ours := made[c.Ref]; {
			case c.Type == engine.Deleted && ours:
				delete(made, c.Ref)
				more[of]--
			case c.Type == engine.Added && isSignificant(c):
				of = sort{s.Point.Process, c.Ref.Kind}
				made[c.Ref] = of
				if more[of]++; more[of] == growthThreshold {
					return a.failsAfter(s.At, s, fmt.Sprintf("%s keeps creating %s objects, the last at %s: expected no growth after %s",
						of.process, of.kind, FormatTime(a.lastCreation(of.process, of.kind)), FormatTime(a.from)))
				}
			}
		}
	}
	return a.holds(a.end, "the number of objects stopped growing by "+FormatTime(a.from))
}

// lastCreation returns when the process last created an object of the kind.
func (a *settledPeriod) lastCreation(process, kind string) (at time.Duration) {
	for i := range a.steps {
		for _, c := range a.steps[i].Changes {
			if a.steps[i].Point.Process == process && c.Type == engine.Added && c.Ref.Kind == kind {
				at = a.steps[i].At
			}
		}
	}
	return at
}
