package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// hotWindow is the window in which the engine counts identical requests.
const hotWindow = time.Second

// WhyStopped explains why the engine stopped a run that exceeded a limit: which decision point
// repeated, how often and when. That is the point that hit its own limit, or else the most frequent
// one in the busiest second. Watch events are ignored, because they are only the effect of a loop.
//
// The first line, up to its last colon, is part of the ID of a cause and must not change.
func WhyStopped(t *engine.Trace, stop engine.Stop) string {
	if stop.Point.Verb == engine.VerbTake {
		return fmt.Sprintf("%s: takes %s from its queue %s again and again, and asks for nothing: stopped at %s",
			stop.Point.Process, stop.Point.Object, stop.Point.Kind, FormatTime(t.End))
	}
	if stop.Cause == engine.StopBudget && stop.Text != "" {
		return fmt.Sprintf("%s: %s, the last at %s", stop.Point.Process, stop.Text, FormatTime(t.End))
	}
	busy := indexes(t.Steps, func(p engine.Point) bool { return p.Verb != engine.VerbDeliver })
	if len(busy) == 0 {
		return fmt.Sprintf("the run was stopped at %s after %d deliveries and nothing else", FormatTime(t.End), len(t.Steps))
	}
	head, name := "", stop.Point.Name()
	if stop.Bytes > 0 {
		head = fmt.Sprintf("the run wrote more than its %d MiB of objects; what it wrote most often:", stop.Bytes>>20)
		name, _ = mostFrequent(t.Steps, slices.DeleteFunc(slices.Clone(busy), func(i int) bool { return len(t.Steps[i].Changes) == 0 }))
	} else if stop.Cause == engine.StopBudget {
		head = fmt.Sprintf("the run took more than its %d steps; what it did most in its densest second:", len(t.Steps))
		name, _ = mostFrequent(t.Steps, densest(t.Steps, busy, hotWindow))
	}
	hot := ""
	all := indexes(t.Steps, func(p engine.Point) bool { return p.Name() == name })
	if inside := densest(t.Steps, all, hotWindow); len(inside) > 0 {
		first, last := t.Steps[inside[0]].At, t.Steps[inside[len(inside)-1]].At
		hot = fmt.Sprintf("%s: %d times between %s and %s", name, len(inside), FormatTime(first), FormatTime(last))
	}
	everywhere, total := mostFrequent(t.Steps, busy)
	return joinLines(head, hot, fmt.Sprintf("  most frequent in the whole run: %s: %d of %d steps", everywhere, total, len(busy)))
}

// isRequest reports whether verb is an API verb and not one of the engine's own.
func isRequest(verb string) bool {
	return verb == "get" || verb == "list" || verb == "watch" || engine.IsWrite(verb)
}

// indexes returns the indexes of the steps whose decision point satisfies want.
func indexes(steps []engine.Step, want func(engine.Point) bool) []int {
	var found []int
	for i := range steps {
		if want(steps[i].Point) {
			found = append(found, i)
		}
	}
	return found
}

// mostFrequent returns the most frequent decision point name among the given steps, and its count.
// Ties go to the alphabetically first name. A name omits the occurrence number, so a loop repeats
// it.
func mostFrequent(steps []engine.Step, indexes []int) (string, int) {
	counts := map[string]int{}
	for _, i := range indexes {
		counts[steps[i].Point.Name()]++
	}
	best := ""
	for name, n := range counts {
		if n > counts[best] || n == counts[best] && name < best {
			best = name
		}
	}
	return best, counts[best]
}

// densest returns the largest group of the given steps that spans less than per; the first if there
// are several.
func densest(steps []engine.Step, indexes []int, per time.Duration) []int {
	var best []int
	per = max(per, 1) // at least 1 ns, so that a window contains the step that it ends at
	from := 0
	for to := range indexes {
		for steps[indexes[to]].At-steps[indexes[from]].At >= per {
			from++
		}
		if inside := indexes[from : to+1]; len(inside) > len(best) {
			best = inside
		}
	}
	return best
}
