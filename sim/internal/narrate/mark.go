package narrate

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// Mark says what the operator does at a marked line, or returns "" if the line is only a place to start.
func Mark(m rootcause.Mark) string {
	request, because := cmp.Or(m.Request, "write"), ""
	switch {
	case m.Stale != "":
		because = ", because its cache lacks " + m.Stale
	case m.Failed != "":
		because = ", after the request to " + m.Failed + " failed"
	}
	switch m.Act {
	case rootcause.Skips:
		return "at the marked line, the reconcile leaves the path to " + request + because
	case rootcause.DropsError:
		return "the request to " + cmp.Or(m.Failed, request) + " fails at the marked line, and nothing retries it"
	case rootcause.Writes:
		return "the marked line sends a request to " + request + " that it should not" + because
	case rootcause.Repeats:
		return "the marked line sends the request to " + request + " again and again"
	case rootcause.Leaves:
		return "the marked line writes the object last"
	case rootcause.IgnoresEvent:
		return "the marked handler or predicate gets the event, and enqueues nothing"
	case rootcause.Panics:
		return "the marked line panics"
	case rootcause.IsDenied:
		return "the marked line sends a request that the roles do not allow"
	}
	return ""
}

// Remedy suggests the change that fixes most races with this cause and this mark, or returns "".
func Remedy(c rootcause.Cause, m rootcause.Mark) string {
	d := cmp.Or(c.Difference, &rootcause.Difference{})
	switch {
	case m.Act == rootcause.DropsError:
		return "return the error, so that the key is requeued"
	case c.Check == check.HotLoop:
		return "requeue with back-off, also after a conflict"
	case c.State == check.KeyWaits:
		return "watch the object that the reconcile waits for, instead of relying on the back-off"
	case d.Unheard != "":
		return "reconcile from the current state, not from an event, which may never arrive"
	case d.Omitted && d.Unknown != "":
		return "enqueue the key when the cache receives " + d.Unknown
	case d.Omitted && d.Failed != "":
		return "retry after the failure, and let the retry complete the partial work"
	case d.Unknown != "" || d.Failed != "":
		return "use a fixed name or a resourceVersion precondition, so that such a write fails"
	}
	return ""
}
