package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	clusterstate "github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A settledPeriod is the final part of a run, in which the cluster should have converged.
type settledPeriod struct {
	*compiled
	from  time.Duration
	steps []engine.Step // the steps after the start of the period
	all   []engine.Step // all steps of the run
	end   time.Duration // the end of the run
}

// afterSettling returns the state of a convergence check. It calls evaluate with the part of the run
// that begins the given time after the last timeline event.
func (c *compiled) afterSettling(within time.Duration, evaluate func(*settledPeriod) Result) checkState {
	return atEnd{c, func(c *compiled, m *Monitor, t *engine.Trace) Result {
		cause := time.Duration(0)
		for i := range t.Steps {
			if t.Steps[i].Point.Process == engine.User {
				cause = t.Steps[i].At
			}
		}
		from := m.deadline(cause + within)
		if t.End <= from {
			r := c.untested(t.End, fmt.Sprintf("the run ended at %s, before the cluster had to converge", FormatTime(t.End)))
			r.OK = m.grace != nil
			return r
		}
		first, _ := slices.BinarySearchFunc(t.Steps, from+1, func(s engine.Step, at time.Duration) int { return cmp.Compare(s.At, at) })
		return m.needsProcess(evaluate(&settledPeriod{c, from, t.Steps[first:], t.Steps, t.End}), t, "", from)
	}}
}

// isSignificant reports whether a change counts as controller activity, that is, is not a
// heartbeat.
func isSignificant(c engine.Change) bool {
	var content map[string]any
	if r := cmp.Or(c.After, c.Before); r != nil {
		content = r.Content()
	}
	return !Heartbeat(c.Ref, content)
}

// Heartbeat reports whether an object is written periodically even in a converged cluster: Leases,
// Events, and the ConfigMaps and Endpoints that older client-go versions use for leader election.
func Heartbeat(ref engine.Ref, content map[string]any) bool {
	return clusterstate.IsHeartbeat(ref, content)
}
