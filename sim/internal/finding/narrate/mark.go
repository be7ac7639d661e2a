package narrate

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// Cause returns what the operator does wrong, what it does at the marked line, and how that is usually fixed.
func Cause(a *finding.Account, c rootcause.Cause, m rootcause.Mark) []string {
	lines := slices.Clone(a.Conduct)
	fix := cmp.Or(remedyOfAct[m.Act], a.Remedy, remedy(c))
	if a.Partial != "" && m.Act != rootcause.DropsError {
		lines = append(lines, "just before the failure, it had succeeded in "+a.Partial)
	}
	if m.Act == rootcause.Skips && m.Failed != "" {
		fix = completeOnRetry
	}
	if text := mark(m, len(lines) > 0); text != "" {
		lines = append(lines, text)
	} else if len(lines) == 0 && (c.Difference != nil || c.Key != "") {
		lines = append(lines, rootcause.Describe(c))
	}
	if fix != "" {
		lines = append(lines, "usual fix: "+fix)
	}
	return lines
}

// mark says what the operator does at a marked line, or returns "" if the line is only a place to start.
// explained reports that the sentence before it gives the reason.
func mark(m rootcause.Mark, explained bool) string {
	request, because := cmp.Or(m.Request, "write"), ""
	switch {
	case explained:
	case m.Stale != "":
		because = ", because its cache lacks " + m.Stale
	case m.Failed != "":
		because = ", after the request to " + m.Failed + " failed"
	}
	switch m.Act {
	case rootcause.Skips:
		return "the reconcile returns or branches off at the marked line, and so does not " + request + because
	case rootcause.DropsError:
		return "the error of the request to " + cmp.Or(m.Failed, request) + " ends at the marked line"
	case rootcause.Writes:
		return "the marked line leads to the request to " + request + because
	case rootcause.Repeats:
		if m.Failed != "" {
			return "the server rejects the marked request to " + request + " in every retry"
		}
		return "the marked line sends the request to " + request + " again and again"
	case rootcause.Leaves:
		if explained {
			return "the operator last wrote that object in the call at the marked line"
		}
		return "the marked line writes the object, and no later reconcile corrects it"
	case rootcause.IgnoresEvent:
		if explained {
			return "the marked function sets up the watches"
		}
		return "no watch that the marked function sets up enqueues the key for that event"
	case rootcause.Blocks:
		return "the reconcile never returns from the marked function after its request to " + request
	case rootcause.Panics:
		return "the marked line panics"
	case rootcause.IsDenied:
		return "the marked line sends a request that the roles do not allow"
	}
	return ""
}

// remedyOfAct holds the fixes that follow from the marked line alone.
var remedyOfAct = map[rootcause.Act]string{
	rootcause.DropsError: "return the error, so that the key is requeued",
	rootcause.Blocks:     "do not wait inside a reconcile: return, and let an event or a requeue continue",
}

// remedy suggests the change that fixes most races with this cause, or returns "".
func remedy(c rootcause.Cause) string {
	d := cmp.Or(c.Difference, &rootcause.Difference{})
	switch {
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
