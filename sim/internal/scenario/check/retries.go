package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// RetriesBackOff requires that no work queue key is retried quickly again and again while its reconciles fail.
type RetriesBackOff struct{}

var _ = syntax.Add[RetriesBackOff](Words, syntax.Word{
	Name: "retriesBackOff",
	About: fmt.Sprintf("A work queue key whose reconciles keep failing must back off: it may not requeue itself %d times within %s. This "+
		"finds a short fixed delay, and a Forget before the retry. The check needs a reconcile that fails.", state.BurstRetries, state.BurstWindow),
	Example: `name: retries-back-off
retriesBackOff: true`,
})

// Fields implements syntax.Part.
func (*RetriesBackOff) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("retriesBackOff", "enables the check", new(bool))}
}

// Traits implements Demand.
func (*RetriesBackOff) Traits() Traits { return Traits{} }

func (*RetriesBackOff) watch(c *compiled) checkState {
	return atEnd{c, func(c *compiled, m *Monitor, t *engine.Trace) Result {
		b := state.FirstRetryBurst(t)
		if b == nil {
			if processes := state.UntracedProcesses(t); len(processes) > 0 {
				return c.untraced(t.End, processes[0])
			}
			return c.holds(t.End, "each failing key has backed off").Needs("a reconcile that fails", state.HasFailedReconcile(t, m.controllers))
		}
		return c.fails(b.To, fmt.Sprintf("%s retries %s of its queue %s %d times between %s and %s, and each attempt fails: expected delays that grow",
			b.Process, b.Key, b.Queue, state.BurstRetries, FormatTime(b.From), FormatTime(b.To)))
	}}
}

// untraced returns the result of a check that needs the work queues of one of state.UntracedProcesses.
func (c *compiled) untraced(at time.Duration, process string) Result {
	return c.untested(at, fmt.Sprintf("not tested, because %s lacks the capability %s", process, capability.QueueTracing))
}
