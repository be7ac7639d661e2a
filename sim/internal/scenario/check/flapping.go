package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	clusterstate "github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// FlappingEnds requires that no object keeps alternating between the same states. Its keyword is
// noFlapping.
type FlappingEnds struct{ Within time.Duration }

// maxFlaps is how many times an object may return to an earlier state.
const maxFlaps = 2

var _ = syntax.Add[FlappingEnds](Words, syntax.Word{
	Name: "noFlapping",
	About: "Starting the given time after the last timeline event, no object may return to an earlier state more than twice. This finds a" +
		" condition that is removed and set again, two writers that disagree, and an object that is deleted and recreated. Timestamps " +
		"and versions are ignored. Writes that record retries under exponential backoff are allowed.",
	Example: `name: no-flapping
noFlapping: 1m`,
})

// Fields implements syntax.Part.
func (f *FlappingEnds) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noFlapping", "the time allowed for convergence after the last timeline event", &f.Within, 1)}
}

// Traits implements Demand.
func (f *FlappingEnds) Traits() Traits { return Traits{Lasts: f.Within} }

func (f *FlappingEnds) watch(c *compiled) checkState { return c.afterSettling(f.Within, f.evaluate) }

func (f *FlappingEnds) evaluate(a *settledPeriod) Result {
	type past struct {
		states map[string]bool
		now    string
		back   int // how many times the object returned to an earlier state
	}
	objects := map[engine.Ref]*past{}
	for i := range a.steps {
		s := &a.steps[i]
		for _, c := range s.Changes {
			if !isSignificant(c) {
				continue
			}
			o := objects[c.Ref]
			if o == nil {
				before := clusterstate.Fingerprint(c.Before)
				o = &past{states: map[string]bool{before: true}, now: before}
				objects[c.Ref] = o
			}
			now := clusterstate.Fingerprint(c.After)
			if now != o.now && o.states[now] {
				o.back++
			}
			o.states[now], o.now = true, now
			if o.back > maxFlaps && !a.backsOff(c.Ref) {
				return a.failsAfter(s.At, s, fmt.Sprintf("%s keeps alternating between %d states, for example in %s at %s: expected it to converge by %s",
					c.Ref, len(o.states), s.Point, FormatTime(s.At), FormatTime(a.from)))
			}
		}
	}
	return a.holds(a.end, "no object flapped after "+FormatTime(a.from))
}

// backsOff reports whether the writes to an object follow a backoff: among the last three gaps,
// each is at least 1.5 times the previous one.
func (a *settledPeriod) backsOff(of engine.Ref) bool {
	const long = 10 * time.Second // writes with a shorter gap belong to the same reconcile attempt
	var rests []time.Duration
	last := time.Duration(0)
	for i := range a.all {
		if slices.ContainsFunc(a.all[i].Changes, func(c engine.Change) bool { return c.Ref == of }) {
			if rest := a.all[i].At - last; rest >= long {
				rests = append(rests, rest)
			}
			last = a.all[i].At
		}
	}
	if len(rests) < 3 {
		return false
	}
	rests = rests[len(rests)-3:]
	return 2*rests[1] >= 3*rests[0] && 2*rests[2] >= 3*rests[1]
}
