package narrate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A lag sums up the delayed events of one watch. sentence is the index of the sentence that describes them.
type lag struct {
	sentence, events int
	longest          time.Duration
}

// Faults returns one sentence for each fault of a run. All delays of one watch share a sentence.
func Faults(sc *run.LoadedScenario, t *engine.Trace, faults []engine.Fault) (sentences []string) {
	lags := map[[2]string]*lag{}
	for _, f := range faults {
		i := slices.IndexFunc(t.Steps, func(s engine.Step) bool { return s.Point.String() == f.Point })
		if i < 0 && f.Effect == nil { // a hot loop may stop the run while the event is on its way
			i = slices.IndexFunc(t.Steps, func(s engine.Step) bool {
				return s.Point.Verb == engine.VerbDeliver && strings.HasPrefix(f.Point, s.Point.Name()+" #")
			})
		}
		if i < 0 {
			sentences = append(sentences, cause.DescribeFault(f))
			continue
		}
		p := t.Steps[i].Point
		if p.Verb != engine.VerbDeliver || f.Effect != nil {
			sentences = append(sentences, injected(sc, &t.Steps[i], f))
			continue
		}
		l := lags[[2]string{p.Process, p.Kind}]
		if l == nil {
			lags[[2]string{p.Process, p.Kind}] = &lag{len(sentences), 1, f.Delay}
			sentences = append(sentences, fmt.Sprintf("%s sees %s %s late", actor(sc, p.Process), news(p), span(f.Delay)))
			continue
		}
		l.events++
		l.longest = max(l.longest, f.Delay)
		sentences[l.sentence] = fmt.Sprintf("%s sees %d %s events up to %s late", actor(sc, p.Process), l.events, state.BareKind(p.Kind), span(l.longest))
	}
	return sentences
}

// injected describes a fault at a step.
func injected(sc *run.LoadedScenario, s *engine.Step, f engine.Fault) string {
	what, who := action(sc, s), actor(sc, s.Point.Process)
	if s.Point.Process == engine.User {
		what = "the user's action (" + what + ")"
	}
	if f.Effect == nil {
		return what + " is " + span(f.Delay) + " late"
	}
	if fault.IsStall(f) {
		return fmt.Sprintf("%s misses %s: its watch is dead for %s, and it then relists", who, news(s.Point), span(f.Delay))
	}
	if f.Delay > 0 {
		what += ", " + span(f.Delay) + " late,"
	}
	switch e := f.Effect.(type) {
	case fault.Status:
		return fmt.Sprintf("%s fails once with %d", what, int(e))
	case fault.Unavailable:
		return what + " fails once with 503"
	case fault.Reset:
		return what + " fails once with a connection reset"
	case fault.Lost:
		return what + " succeeds, but " + who + " gets an error because the response is lost"
	case fault.LateReply:
		return fmt.Sprintf("%s succeeds, but the response is %s late, so its watch event comes first", what, span(time.Duration(e)))
	case fault.ConcurrentWrite:
		return what + " races with another client's write of the same object"
	case fault.Crash:
		if e.Stale > 0 {
			return fmt.Sprintf("%s crashes just %s %s, and restarts with a cache that is %s old", who, e.When, what, span(e.Stale))
		}
		return fmt.Sprintf("%s crashes just %s %s, and restarts", who, e.When, what)
	case fault.Rewind:
		down := (e.Lasts() - time.Duration(e)) / 2 // the replica takes as long again to catch up
		return fmt.Sprintf("%s crashes just after %s, and restarts %s later with a cache that stays as it was %s before the crash, for another %s",
			who, what, span(down), span(time.Duration(e)), span(down))
	case fault.Break:
		if e == fault.Gone {
			return fmt.Sprintf("%s misses %s: its watch ends with 410 Gone, and it relists", who, news(s.Point))
		}
		return fmt.Sprintf("the watch breaks and resumes before %s sees %s", who, news(s.Point))
	}
	return what + " " + fault.Text(engine.Fault{Effect: f.Effect})
}
