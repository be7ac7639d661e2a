package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Settles requires that no object changes later than Within after the last timeline event.
type Settles struct{ Within time.Duration }

var _ = syntax.Add[Settles](Words, syntax.Word{
	Name: "settles",
	About: "The cluster must converge: no object may change later than the given time after the last timeline event. Leases and Events do" +
		" not count, because they change periodically.",
	Example: `name: converges
settles: 1m`,
})

// Fields implements syntax.Part.
func (s *Settles) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("settles", "the time allowed for convergence after the last timeline event", &s.Within, 1)}
}

// Traits implements Demand.
func (s *Settles) Traits() Traits { return Traits{Lasts: s.Within} }

func (s *Settles) watch(c *compiled) checkState { return c.afterSettling(s.Within, s.evaluate) }

func (s *Settles) evaluate(a *settledPeriod) Result {
	var late []int
	for i := range a.steps {
		if slices.ContainsFunc(a.steps[i].Changes, isSignificant) {
			late = append(late, i)
		}
	}
	if len(late) == 0 {
		return a.holds(a.end, "nothing changed after "+FormatTime(a.from))
	}
	first, last := &a.steps[late[0]], &a.steps[late[len(late)-1]]
	name, n := mostFrequent(a.steps, late)
	return a.fails(first.At,
		fmt.Sprintf("%s at %s still changes an object: expected no changes after %s", first.Point, FormatTime(first.At), FormatTime(a.from)),
		fmt.Sprintf("  %d changes until %s, %d of them: %s", len(late), FormatTime(last.At), n, name))
}
