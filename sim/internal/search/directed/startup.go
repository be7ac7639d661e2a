package directed

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// pointsForStartUp go to the delay of an event of the start-up, if the report's lines come from there.
const pointsForStartUp = 8

// startUpEvents returns the watch events whose delay may lead to some lines, if all of these come from the start-up: their
// functions run before the user's first action. For example, a controller creates a default object, and reads it back from its
// cache. The events are those of the controller's own writes before these functions first run.
func startUpEvents(lines []*line, r *run.Result) map[engine.Point]bool {
	steps := r.Trace.Steps
	if user := slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point.Process == engine.User }); user >= 0 {
		steps = steps[:user]
	}
	end := 0
	for _, l := range lines {
		first, runs := l.firstRun(r.Trace, len(steps))
		if !runs {
			return nil
		}
		end = max(end, first)
	}
	writers := map[uint64]string{}
	for i := range steps[:end] {
		if s := &steps[i]; run.IsSignificant(s) && len(s.Changes) > 0 {
			writers[s.Version] = s.Point.Process
		}
	}
	events := map[engine.Point]bool{}
	for i := range steps {
		if s := &steps[i]; s.Point.Verb == engine.VerbDeliver && writers[s.Version] == s.Point.Process {
			events[s.Point] = true
		}
	}
	return events
}

// firstRun returns after how many steps a function with the line's innermost text first runs, if that is within a limit.
// An outer text, such as that of a work queue's error handler, belongs to many lines.
func (l *line) firstRun(t *engine.Trace, limit int) (steps int, runs bool) {
	hasText := func(function string) bool {
		at := callstack.Parse(function)
		return slices.ContainsFunc(l.Sites, func(s logmatch.Site) bool { return s.Text == l.Sites[len(l.Sites)-1].Text && isInFunctionOf(at, s) })
	}
	for _, ran := range t.Ran {
		if ran.After <= limit && slices.ContainsFunc(ran.Functions, hasText) {
			return ran.After, true
		}
	}
	return 0, false
}

// isInFunctionOf reports whether a frame is in the function that contains a site.
func isInFunctionOf(at callstack.Frame, site logmatch.Site) bool {
	return filepath.Base(at.File) == filepath.Base(site.File) && strings.Contains(at.Declaration(), site.Function)
}

// isPlainDelay reports whether a schedule does nothing but give a step the first delay that searches try. If all events of a watch
// were late, a controller would just wait for its new object, instead of reading an old revision.
func isPlainDelay(s fault.Schedule, step *engine.Step) bool {
	return len(s) == 1 && s[0].Effect == nil && s[0].Delay == fault.Delays(step.Point)[0]
}

// ShowsOnlyBefore reports whether a run logs all followed lines, but none from some time on. If that time is the end of the
// start-up, the report is not about what the scenario does afterwards.
func (g *Goal) ShowsOnlyBefore(r *run.Result, end time.Duration) bool {
	p := g.Measure(r)
	return g.Symptom == "" && len(g.ends) == 0 && p.Complete() && p.lastSighting < end
}
