package engine

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// noteBudget counts log lines and queue operations, weighted by length, in total and for the
// current second.
type noteBudget struct {
	total, inSecond int
	second          time.Duration // the second that inSecond refers to
}

func (s *noteBudget) add(n *Note) {
	if second := n.At.Truncate(time.Second); second != s.second {
		s.second, s.inSecond = second, 0
	}
	weight := protocol.Weight(n.Text)
	s.total, s.inSecond = s.total+weight, s.inSecond+weight
}

// exceeded describes which limit the log lines and queue operations exceed, or returns "". The
// per-second limit stops a busy loop early, while the total lets a long run log a lot. The text is
// hashed into the IDs of findings, so it must not change.
func (s *noteBudget) exceeded(most int) string {
	const what = " log lines and queue operations"
	switch burst := most / 5; {
	case s.inSecond > burst:
		return fmt.Sprintf("within a second more than %d", burst) + what
	case s.total > most:
		return fmt.Sprintf("more than %d", most) + what
	}
	return ""
}

// Note implements Gate.
func (e *Engine) Note(n Note) {
	n.At, n.After = e.now, len(e.trace.Steps)
	e.notes.add(&n)
	if text := e.notes.exceeded(e.cfg.Limits.Notes); text != "" {
		e.end(Stop{Cause: StopBudget, Point: Point{Process: n.Process}, Text: text})
		return
	}
	e.trace.Notes = append(e.trace.Notes, n)
	if n.Op != protocol.QueueGet {
		return
	}
	// A hot loop that only reads caches makes no requests, so count its dequeues instead.
	taken := Point{Process: n.Process, Verb: VerbTake, Kind: n.Source, Object: n.Key}
	if e.counterOf(taken).increment(e.now) > e.cfg.Limits.PerKey && !e.madeRequest(n.Process) {
		e.end(Stop{Cause: StopHotLoop, Point: taken})
	}
}

// madeRequest reports whether the process made a request or call in the current second.
func (e *Engine) madeRequest(process string) bool {
	for i := len(e.trace.Steps) - 1; i >= 0 && e.trace.Steps[i].At >= e.now.Truncate(time.Second); i-- {
		if p := &e.trace.Steps[i].Point; p.Process == process && !isPassive(p.Verb) {
			return true
		}
	}
	return false
}
