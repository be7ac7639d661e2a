package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// KeepsMaking requires that a process keeps creating objects periodically. Its keyword is
// keepsCreating.
type KeepsMaking struct {
	Kind  string
	By    string
	Every time.Duration // the longest allowed gap
}

var _ = syntax.Add[KeepsMaking](Words, syntax.Word{
	Name: "keepsCreating",
	About: "A process must keep creating objects of this kind until the end of the run, each within the given time after the previous " +
		"one. The check also fails if the process creates none.",
	Example: `name: widgets-keep-coming
keepsCreating: Widget
by: web-controller
every: 2m`,
})

// Fields implements syntax.Part.
func (k *KeepsMaking) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Kind("keepsCreating", "the kind that is created periodically", &k.Kind),
		r.Process("by", "the process that creates the objects", &k.By).Needed(),
		r.Span("every", "the longest allowed time between two creations", &k.Every, 1).Needed(),
	}
}

// Traits implements Demand.
func (k *KeepsMaking) Traits() Traits { return Traits{Lasts: k.Every, End: true, Recurs: true} }

func (k *KeepsMaking) watch(c *compiled) checkState { return atEnd{c, k.evaluate} }

func (k *KeepsMaking) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	made := k.creations(t)
	if len(made) == 0 {
		return c.fails(t.End, fmt.Sprintf("%s created no %s: expected one periodically", k.By, k.Kind))
	}
	for i, step := range made {
		if due := m.deadline(step.At + k.Every); nextCreation(made, i, t) > due {
			return c.fails(due, fmt.Sprintf("%s created a %s at %s and no other until %s: expected the next one within %s",
				k.By, k.Kind, FormatTime(step.At), FormatTime(nextCreation(made, i, t)), FormatTime(k.Every)))
		}
	}
	return c.holds(t.End, fmt.Sprintf("%s created %d, all on time", k.By, len(made)))
}

// creations returns the steps in which the process created an object of the kind.
func (k *KeepsMaking) creations(t *engine.Trace) (all []*engine.Step) {
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Point.Process == k.By && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Type == engine.Added && c.Ref.Kind == k.Kind }) {
			all = append(all, s)
		}
	}
	return all
}

// nextCreation returns the time of the creation after the i-th, or the end of the run.
func nextCreation(made []*engine.Step, i int, t *engine.Trace) time.Duration {
	if i+1 < len(made) {
		return made[i+1].At
	}
	return t.End
}

// Steady derives a check for each kind that the process creates at the given interval in all runs.
// The checks tolerate one missed period, as can happen after a crash.
func Steady(process string, runs []*engine.Trace, every time.Duration) (all []KeepsMaking) {
	kinds := map[string]bool{}
	for i := range runs[0].Steps {
		for _, c := range runs[0].Steps[i].Changes {
			kinds[c.Ref.Kind] = kinds[c.Ref.Kind] || isSignificant(c)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		k := KeepsMaking{kind, process, every * 5 / 2}
		if kinds[kind] && !slices.ContainsFunc(runs, func(t *engine.Trace) bool { return !k.steady(t, every) }) {
			all = append(all, k)
		}
	}
	return all
}

// steady reports whether the process created an object in every period, at least three in total.
func (k *KeepsMaking) steady(t *engine.Trace, every time.Duration) bool {
	made := k.creations(t)
	for i, step := range made {
		if nextCreation(made, i, t)-step.At > every*3/2 {
			return false
		}
	}
	return len(made) > 2
}
