package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	clusterstate "github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// LoopsEnd requires that no process keeps writing the same object, even slowly, as when every
// reconcile updates the status and so triggers the next. Its keyword is noWriteLoop.
type LoopsEnd struct{ Within time.Duration }

var _ = syntax.Add[LoopsEnd](Words, syntax.Word{
	Name: "noWriteLoop",
	About: "Starting the given time after the last timeline event, no process may write the same object more than 10 times a minute, or " +
		"60 times if the writes are no-ops. This finds a status update in every reconcile. Leases and Events do not count.",
	Example: `name: no-write-loop
noWriteLoop: 1m`,
})

// Fields implements syntax.Part.
func (l *LoopsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noWriteLoop", "the time allowed for convergence after the last timeline event", &l.Within, 1)}
}

// Traits implements Demand.
func (l *LoopsEnd) Traits() Traits { return Traits{Lasts: l.Within} }

func (l *LoopsEnd) watch(c *compiled) checkState { return c.afterSettling(l.Within, l.evaluate) }

func (l *LoopsEnd) evaluate(a *settledPeriod) Result {
	recent := map[string][]time.Duration{} // the times of the writes in the last minute, by decision point name
	for i := range a.steps {
		s := &a.steps[i]
		noOp := len(s.Changes) == 0 && !Heartbeat(engine.ParseKey(s.Point.Kind, s.Point.Object), nil)
		if !engine.IsWrite(s.Point.Verb) || !noOp && !slices.ContainsFunc(s.Changes, isSignificant) {
			continue
		}
		name, pace := s.Point.Name(), clusterstate.MaxWritesPerMinute(noOp)
		if noOp {
			name += " (no-op)"
		}
		recent[name] = append(recent[name], s.At)
		for s.At-recent[name][0] >= time.Minute {
			recent[name] = recent[name][1:]
		}
		if times := recent[name]; len(times) > pace {
			return a.failsAfter(s.At, s, fmt.Sprintf("%s: %d times between %s and %s: expected at most %d a minute after %s",
				name, len(times), FormatTime(times[0]), FormatTime(s.At), pace, FormatTime(a.from)))
		}
	}
	return a.holds(a.end, "no write loop after "+FormatTime(a.from))
}
