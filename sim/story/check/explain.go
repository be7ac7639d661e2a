package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Limits that keep an explanation short enough to read.
const (
	maxKeys       = 20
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
	for _, k := range all[:min(len(all), maxKeys)] {
		for _, line := range k.explain() {
			lines = append(lines, wrap(line)...)
		}
	}
	if len(all) > maxKeys {
		lines = append(lines, fmt.Sprintf("and %d more keys", len(all)-maxKeys))
	}
	return lines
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
