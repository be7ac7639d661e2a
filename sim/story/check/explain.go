package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Limits that keep an explanation short enough to read.
const (
	maxKeys       = 20
	maxKeysOfMain = 3
	maxLogs       = 5
	maxReads      = 5
	maxDeliveries = 8
)

// explain describes the last attempt for every key of every work queue, for a run that went idle
// without converging. For a dropped key it lists the attempt's logs and requests, and the later
// watch events that enqueued nothing. For a key that waits, it gives the retry time.
//
// The lines are at most 160 columns wide. Details are indented below their key.
func explain(t *engine.Trace, until time.Duration, limiters []Limiter) []string {
	var lines []string
	all := Keys(t, until, limiters...)
	shown := mostTelling(t, until, all)
	for _, k := range shown {
		for _, line := range k.explain() {
			lines = append(lines, wrap(line)...)
		}
	}
	if len(all) > len(shown) {
		lines = append(lines, fmt.Sprintf("and %d more keys", len(all)-len(shown)))
	}
	return lines
}

// mostTelling returns the keys to describe. A main function has dozens, most of which were done before the timeline began.
// Its likeliest keys are those that an event of the timeline has woken, and that the latest event has not. Without such keys,
// any key may be shown. The keys of the timeline's own objects come first, and then the most recently reconciled ones.
func mostTelling(t *engine.Trace, until time.Duration, all []*Key) []*Key {
	var events []time.Duration
	ofTimeline := map[string]int{}
	for i := range t.Steps {
		if s := &t.Steps[i]; s.Point.Process == engine.User && s.At <= until {
			events, ofTimeline[s.Point.Object] = append(events, s.At), 1
		}
	}
	var shown, ofMain, leftBehind []*Key
	for _, k := range all {
		switch {
		case !k.ofMain:
			shown = append(shown, k)
		case len(events) > 0 && events[0] <= k.Last() && k.Last() < events[len(events)-1]:
			leftBehind = append(leftBehind, k)
		default:
			ofMain = append(ofMain, k)
		}
	}
	if len(leftBehind) > 0 {
		ofMain = leftBehind
	}
	slices.SortStableFunc(ofMain, func(a, b *Key) int {
		return cmp.Or(cmp.Compare(ofTimeline[b.Name], ofTimeline[a.Name]), cmp.Compare(b.Last(), a.Last()))
	})
	return slices.Concat(shown[:min(len(shown), maxKeys)], ofMain[:min(len(ofMain), maxKeysOfMain)])
}

func (k *Key) explain() []string {
	fate := k.Fate()
	if fate == "" {
		return nil
	}
	lines := []string{fmt.Sprintf("%s (%s, queue %s)", fate, k.Process, k.Queue)}
	for _, n := range lastOf(k.Logs(), maxLogs) {
		lines = append(lines, fmt.Sprintf("  %s: %s", n.Op, n.Text))
	}
	if !k.gone() {
		return lines
	}
	lines = append(lines, lastOf(k.requests(), maxReads)...)
	missed := k.Missed()
	for _, of := range missed[:min(len(missed), maxDeliveries)] {
		first := &k.trace.Steps[of[0]]
		line := fmt.Sprintf("  later %s at %s enqueued nothing", first.Point.Action(), FormatTime(first.At))
		if k.ofMain {
			line += " in that queue"
		}
		if more := len(of) - 1; more == 1 {
			line += ", nor did the next event for that object"
		} else if more > 1 {
			line += fmt.Sprintf(", nor did %d more events for that object", more)
		}
		lines = append(lines, line)
	}
	if len(missed) > maxDeliveries {
		lines = append(lines, fmt.Sprintf("  watch events for %d more objects also enqueued nothing", len(missed)-maxDeliveries))
	}
	return lines
}

func lastOf[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

// requests describes the requests that the process made during the last attempt.
func (k *Key) requests() []string {
	var lines []string
	a := k.last()
	for i := a.FirstStep; i < a.LastStep; i++ {
		s := &k.trace.Steps[i]
		if s.Point.Process == k.Process && (isRequest(s.Point.Verb) || s.Point.Verb == engine.VerbCall) {
			lines = append(lines, fmt.Sprintf("  request: %s at %s: %s", s.Point.Action(), FormatTime(s.At), s.Outcome))
		}
	}
	return lines
}

// oneLine replaces control characters with spaces, so that a log message fits on one line.
func oneLine(s string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune { return max(r, ' ') }, s))
}
