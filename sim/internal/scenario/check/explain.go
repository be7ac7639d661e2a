package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// Limits that keep an explanation short enough to read.
const (
	maxKeys       = 20
	maxKeysOfMain = 4
	maxLogs       = 5
	maxReads      = 5
	maxDeliveries = 8
)

// failsWithKeys returns a failure whose message ends with the work queue keys that may explain it.
func (c *eventually) failsWithKeys(m *Monitor, t *engine.Trace, at time.Duration, lines []string) Result {
	programs := []*expr.Program{m.spec.programs[c.expr]}
	if c.when >= 0 {
		programs = append(programs, m.spec.programs[c.when])
	}
	keys, dropped := newConcern(t, c.trigger.at, at, programs...).explain(m.spec.limiters)
	r := c.fails(at, append(lines, keys...)...)
	r.DroppedKeys = dropped
	return r
}

// explain describes the last attempts of the keys that may have to do with the failure. For a key that is in no queue, it
// lists the attempt's logs and requests, and the later watch events that enqueued nothing. For a key that waits, it gives the
// retry time. It also returns all dropped keys.
//
// The lines are at most 160 columns wide. Details are indented below their key.
func (c *concern) explain(limiters []Limiter) (lines []string, dropped state.KeySet) {
	all, most := c.suspects(limiters), maxKeys
	if slices.ContainsFunc(all, func(k suspect) bool { return k.ofMain }) {
		most = maxKeysOfMain
	}
	for _, k := range all[:min(len(all), most)] {
		for _, line := range k.explain(c.missed(k.Key)) {
			lines = append(lines, wrap(line)...)
		}
	}
	for _, k := range all {
		if k.isBlamed && k.State() == KeyDropped {
			dropped = dropped.With(k.Process, k.Queue, k.Name)
		}
	}
	if len(all) > most {
		lines = append(lines, fmt.Sprintf("related keys that are not shown: %d", len(all)-most))
	}
	return lines, dropped
}

// A suspect is a key that an explanation may show.
type suspect struct {
	*Key
	bearing  bearing
	isBlamed bool // the key concerns the check, and has left its queue with work to do
}

// rank puts blamed keys first, then those that are still in a queue, then finished ones.
func (k suspect) rank() int {
	switch {
	case k.isBlamed:
		return 0
	case !k.gone():
		return 1
	}
	return 2
}

// suspects returns the keys that concern the check, the likeliest cause first. If there is none, it returns the scenario's
// other keys, because a trace does not show what a reconcile should have written.
func (c *concern) suspects(limiters []Limiter) []suspect {
	var all, others []suspect
	for _, k := range Keys(c.trace, c.until, limiters...) {
		state := k.State()
		if state == "" {
			continue
		}
		switch b := c.bearingOf(k); {
		case b >= touchesSubject:
			all = append(all, suspect{k, b, state == KeyLost && k.wasPending || state == KeyDropped && c.hasWorkLeft(k)})
		case b == ofScenario:
			others = append(others, suspect{k, b, false})
		}
	}
	if len(all) == 0 {
		all = others
	}
	if slices.ContainsFunc(all, func(k suspect) bool { return k.isBlamed }) { // finished keys would only distract
		all = slices.DeleteFunc(all, func(k suspect) bool { return k.gone() && !k.isBlamed })
	}
	slices.SortStableFunc(all, func(a, b suspect) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.bearing, a.bearing), cmp.Compare(b.Last(), a.Last()))
	})
	return all
}

func (k suspect) explain(missed [][]int) []string {
	fate := k.Fate()
	if k.isBlamed && k.State() == KeyLost {
		fate = fmt.Sprintf("%s was lost when the process stopped at %s", k.Name, FormatTime(k.lost.at))
	} else if k.isBlamed {
		fate = k.Name + " was dropped: " + k.lastAttempt()
	}
	lines := []string{fmt.Sprintf("%s (%s, queue %s)", fate, k.Process, k.Queue)}
	logs := slices.DeleteFunc(k.Logs(), func(n engine.Note) bool { return !k.sent(n.Process, n.Worker) })
	for _, n := range lastOf(logs, maxLogs) {
		lines = append(lines, fmt.Sprintf("  %s: %s", n.Op, n.Text))
	}
	if !k.gone() {
		return lines
	}
	for _, s := range lastOf(k.requests(k.last()), maxReads) {
		lines = append(lines, fmt.Sprintf("  request: %s at %s: %s", s.Point.Action(), FormatTime(s.At), s.Outcome))
	}
	for _, of := range missed[:min(len(missed), maxDeliveries)] {
		first := &k.trace.Steps[of[0]]
		lines = append(lines, k.laterEvents(fmt.Sprintf("%s at %s", first.Point.Action(), FormatTime(first.At)), len(of)-1))
	}
	if more := len(missed) - maxDeliveries; more > 0 && k.isBlamed {
		lines = append(lines, fmt.Sprintf("  watch events for %d more objects also enqueued nothing", more))
	} else if more > 0 {
		lines = append(lines, fmt.Sprintf("  later events for %d more objects", more))
	}
	return lines
}

// laterEvents describes a watch event after the key's last attempt, and how many more its object has. "Enqueued nothing"
// names a cause, so a key that has no work left gets only a list: controllers filter most events on purpose.
func (k suspect) laterEvents(first string, more int) string {
	if !k.isBlamed {
		if more > 0 {
			first += fmt.Sprintf(", and %d more for that object", more)
		}
		return "  later event: " + first
	}
	line := "  later " + first + " enqueued nothing"
	if k.ofMain {
		line += " in that queue"
	}
	if more == 1 {
		line += ", nor did the next event for that object"
	} else if more > 1 {
		line += fmt.Sprintf(", nor did %d more events for that object", more)
	}
	return line
}

func lastOf[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

// oneLine replaces control characters with spaces, so that a log message fits on one line.
func oneLine(s string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune { return max(r, ' ') }, s))
}
