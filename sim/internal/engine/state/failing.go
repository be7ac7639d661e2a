package state

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// minFailures is how many reconciles in a row must fail. A conflict or a stale cache explains fewer.
const minFailures = 3

// A FailingKey is a key whose latest reconciles have all failed.
type FailingKey struct {
	Process, Key string
	Count        int
	// Error is what the last reconcile has logged as an error, or else its last failed request.
	Error string
}

// A streak follows the reconciles of one key. The other fields describe the latest reconcile.
type streak struct {
	FailingKey
	firstNote int
	limited   bool
}

// StillFailing returns the keys that keep failing when a run ends, the one with most failures first. A reconcile has
// failed if it has an error and asks for a rate-limited retry, because a controller may also poll through the rate limiter.
func StillFailing(t *engine.Trace) (all []FailingKey) {
	var ordered []*streak
	byKey := map[[3]string]*streak{}
	for i := range t.Notes {
		n := &t.Notes[i]
		key := [3]string{n.Process, n.Source, n.Key}
		switch s := byKey[key]; {
		case n.Op == protocol.QueueGet && s == nil:
			byKey[key] = &streak{FailingKey: FailingKey{Process: n.Process, Key: n.Key}, firstNote: i}
			ordered = append(ordered, byKey[key])
		case s == nil:
		case n.Op == protocol.QueueGet:
			s.firstNote, s.limited = i, false
		case n.Op == protocol.QueueRateLimited:
			s.limited = true
		case n.Op == protocol.QueueDone:
			if s.Error = ""; s.limited {
				s.Error = errorOf(t, s.firstNote, i)
			}
			if s.Count++; s.Error == "" {
				s.Count = 0
			}
		}
	}
	for _, s := range ordered {
		if s.Count >= minFailures {
			all = append(all, s.FailingKey)
		}
	}
	slices.SortStableFunc(all, func(a, b FailingKey) int { return cmp.Compare(b.Count, a.Count) })
	return all
}

// errorOf returns the error of the reconcile between two notes, or "". Many workers log the error just after they are done,
// when the log names no worker.
func errorOf(t *engine.Trace, get, done int) string {
	first, last := &t.Notes[get], &t.Notes[done]
	text, justDone := "", false
	for i := get + 1; i < len(t.Notes) && t.Notes[i].At <= last.At && t.Notes[i].After <= last.After; i++ {
		switch n := &t.Notes[i]; {
		case n.Process != first.Process:
		case n.Op == protocol.QueueDone:
			justDone = i == done
		case n.Source != protocol.SourceLog || n.Op != "error" || n.Key != "" && n.Key != first.Key:
		case n.Worker == first.Worker, n.Worker == "" && (justDone || n.Key == first.Key):
			text = n.Text
		}
	}
	if i := lastFailure(t, first, last.After); text == "" && i >= 0 {
		return t.Steps[i].Point.Action() + ": " + t.Steps[i].Outcome
	}
	return text
}
