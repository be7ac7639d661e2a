package oracle

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// complaints sums up the errors of the operator in a part of a run.
type complaints struct {
	logged     bool // the operator logged an error that no stale cache explains
	persistent bool // it logged such an error later than state.Transient
	invalid    bool // the server rejected one of its writes as invalid
	rejected   bool // the server rejected one of its writes later than state.Transient
	unanswered bool // a call to an external system failed later than state.Transient
	// causes holds the cause of each logged error, and whether it is persistent.
	causes map[string]bool
}

// complaintsIn returns the errors of the operator between two steps.
func complaintsIn(l *state.Ledger, from, to int) (c complaints) {
	steps := l.Trace.Steps
	if from = max(from, 0); from >= to {
		return c
	}
	late := steps[from].At + state.Transient
	c.causes = map[string]bool{}
	staleAt := map[time.Duration]bool{} // the seconds in which a stale cache made a write fail
	for i := from; i < to; i++ {
		s := &steps[i]
		if l.ActorOf(s.Point.Process) != state.ByOperator || s.Class() == engine.ClassOK {
			continue
		}
		if s.Point.Verb == engine.VerbCall {
			c.unanswered = c.unanswered || s.At >= late
		} else if engine.IsWrite(s.Point.Verb) && s.Class() == engine.ClassClientError {
			c.invalid = c.invalid || s.Status() == 400 || s.Status() == 422
			c.rejected = c.rejected || s.At >= late && s.Status() != 404
			if s.Status() == 404 || s.Status() == 409 {
				staleAt[s.At.Truncate(time.Second)] = true
			}
		}
	}
	for i := range l.Trace.Notes {
		n := &l.Trace.Notes[i]
		if n.Op == "error" && n.After > from && n.After <= to && l.ActorOf(n.Process) == state.ByOperator && !staleAt[n.At.Truncate(time.Second)] {
			c.logged, c.persistent = true, c.persistent || n.At >= late
			c.causes[CauseOf(n.Text)] = n.At >= late
		}
	}
	return c
}

// addsTo reports whether the operator logged an error in c that it never logged in other.
func (c complaints) addsTo(other complaints) bool {
	for cause := range c.causes {
		if _, known := other.causes[cause]; !known {
			return true
		}
	}
	return false
}

// outlasts reports whether the operator keeps logging an error in c that it logs only briefly, or never, in other.
func (c complaints) outlasts(other complaints) bool {
	for cause, persistent := range c.causes {
		if persistent && !other.causes[cause] {
			return true
		}
	}
	return false
}
