package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// LoopsEnd demands that no process writes the same object on and on, however slowly: a
// status that every reconcile writes wakes the next one.
type LoopsEnd struct{ Within time.Duration }

// How many writes of one name within a minute are none too many. One that changes nothing wakes
// nobody: who looks every few seconds whether something has come may say each time that it has not.
const (
	legalPace = 10
	vainPace  = 60
)

var _ = syntax.Add[LoopsEnd](Words, syntax.Word{
	Name: "noWriteLoop",
	About: "Some time after the last event of the timeline, no process writes the same object again and again, such as a status with each reconcile: " +
		"from then on it does so ten times a minute at most, or 60 times if nothing changes by it. Leases and Events do not count.",
	Example: `name: loops-end
noWriteLoop: 1m`,
})

// Fields are those of the language.
func (l *LoopsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noWriteLoop", "how long after the last event it may take", &l.Within, 1).Formerly("loopsEnd")}
}

// Traits are what others have to know of it.
func (l *LoopsEnd) Traits() Traits { return Traits{Lasts: l.Within} }

func (l *LoopsEnd) watch(c *compiled) state { return c.afterwards(l.Within, l.judge) }

func (l *LoopsEnd) judge(a *aftermath) Result {
	recent := map[string][]time.Duration{} // of one name, within a minute
	for i := range a.steps {
		s := &a.steps[i]
		inVain := len(s.Changes) == 0 && !Heartbeat(engine.ParseKey(s.Point.Kind, s.Point.Object), nil)
		if !engine.IsWrite(s.Point.Verb) || !inVain && !slices.ContainsFunc(s.Changes, counts) {
			continue
		}
		name, pace := s.Point.Name(), legalPace
		if inVain {
			name, pace = name+" in vain", vainPace
		}
		recent[name] = append(recent[name], s.At)
		for s.At-recent[name][0] >= time.Minute {
			recent[name] = recent[name][1:]
		}
		if times := recent[name]; len(times) > pace {
			return a.failsAfter(s.At, s, fmt.Sprintf("%s: %d times between %s and %s: expected at most %d a minute from %s on",
				name, len(times), FormatTime(times[0]), FormatTime(s.At), pace, FormatTime(a.from)))
		}
	}
	return a.holds(a.end, "nothing was written again and again after "+FormatTime(a.from))
}
