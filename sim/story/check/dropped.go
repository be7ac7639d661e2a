package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Bounds of an explanation: what a reader takes in at once.
const (
	maxKeys       = 20
	maxLogs       = 5
	maxReads      = 5
	maxDeliveries = 8
)

// explain explains a run that came to rest unconverged: for every key of every
// queue, what became of its last attempt. A key that is gone was dropped: then it
// says what the attempt logged and asked for, and which later deliveries to the
// process enqueued nothing. A key that waits says until when.
//
// It returns lines of at most 160 columns; those about the key above them are
// indented.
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
	lines = append(lines, lastOf(k.asked(), maxReads)...)
	missed := k.Missed()
	for _, of := range missed[:min(len(missed), maxDeliveries)] {
		first := &k.trace.Steps[of[0]]
		line := fmt.Sprintf("  later %s at %s enqueued nothing", first.Point.Action(), FormatTime(first.At))
		if len(of) > 1 {
			line += fmt.Sprintf(", nor did %d more of it", len(of)-1)
		}
		lines = append(lines, line)
	}
	if len(missed) > maxDeliveries {
		lines = append(lines, fmt.Sprintf("  and so did deliveries of %d more objects", len(missed)-maxDeliveries))
	}
	return lines
}

func lastOf[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

// asked is what the process asked for during the last attempt.
func (k *Key) asked() []string {
	var lines []string
	a := k.last()
	for i := a.FirstStep; i < a.LastStep; i++ {
		s := &k.trace.Steps[i]
		if s.Point.Process == k.Process && (isRequest(s.Point.Verb) || s.Point.Verb == engine.VerbCall) {
			lines = append(lines, fmt.Sprintf("  asked %s at %s: %s", s.Point.Action(), FormatTime(s.At), s.Outcome))
		}
	}
	return lines
}

// oneLine keeps a log text within its line.
func oneLine(s string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune { return max(r, ' ') }, s))
}
