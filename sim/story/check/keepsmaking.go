package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// KeepsMaking demands that work which comes again and again never stops.
type KeepsMaking struct {
	Kind  string
	By    string
	Every time.Duration // or sooner
}

var _ = syntax.Add[KeepsMaking](Words, syntax.Word{
	Name: "keepsCreating",
	About: "Work that comes again and again never stops: after each object of the kind that a process makes, it makes the next one within that time, " +
		"to the end of the run. One that makes none at all fails, too.",
	Example: `name: widgets-go-on
keepsCreating: Widget
by: web-controller
every: 2m`,
})

// Fields are those of the language.
func (k *KeepsMaking) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Kind("keepsCreating", "the kind of what is made again and again", &k.Kind).Formerly("keepsMaking"),
		r.Process("by", "who makes it", &k.By).Needed(),
		r.Span("every", "how long it may take from one to the next", &k.Every, 1).Needed(),
	}
}

// Traits are what others have to know of it.
func (k *KeepsMaking) Traits() Traits { return Traits{Lasts: k.Every, End: true, Recurs: true} }

func (k *KeepsMaking) watch(c *compiled) state { return atEnd{c, k.judge} }

func (k *KeepsMaking) judge(c *compiled, m *Monitor, t *engine.Trace) Result {
	made := k.made(t)
	if len(made) == 0 {
		return c.fails(t.End, fmt.Sprintf("%s made no %s: expected one after the other", k.By, k.Kind))
	}
	for i, step := range made {
		if due := m.deadline(step.At + k.Every); until(made, i, t) > due {
			return c.fails(due, fmt.Sprintf("%s made a %s at %s, and no other until %s: expected the next one within %s",
				k.By, k.Kind, FormatTime(step.At), FormatTime(until(made, i, t)), FormatTime(k.Every)))
		}
	}
	return c.holds(t.End, fmt.Sprintf("%s made %d, one after the other", k.By, len(made)))
}

// made are the steps in which the process made one.
func (k *KeepsMaking) made(t *engine.Trace) (all []*engine.Step) {
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Point.Process == k.By && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Type == engine.Added && c.Ref.Kind == k.Kind }) {
			all = append(all, s)
		}
	}
	return all
}

// until is when the step after one of these came, or the end of the run.
func until(made []*engine.Step, i int, t *engine.Trace) time.Duration {
	if i+1 < len(made) {
		return made[i+1].At
	}
	return t.End
}

// Steady is what a process keeps making in all of these runs, as a schedule says that often. It
// may miss one time, as after a crash.
func Steady(process string, runs []*engine.Trace, every time.Duration) (all []KeepsMaking) {
	kinds := map[string]bool{}
	for i := range runs[0].Steps {
		for _, c := range runs[0].Steps[i].Changes {
			kinds[c.Ref.Kind] = kinds[c.Ref.Kind] || counts(c)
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

// steady says that the process makes one each time, and did so more than once.
func (k *KeepsMaking) steady(t *engine.Trace, every time.Duration) bool {
	made := k.made(t)
	for i, step := range made {
		if until(made, i, t)-step.At > every*3/2 {
			return false
		}
	}
	return len(made) > 2
}
