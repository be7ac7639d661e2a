package narrate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Cause returns what the operator was seen to do wrong, what it does at the marked line, and the fix if that follows.
func Cause(a *render.Account, c cause.Cause, m cause.Mark) []string {
	lines := slices.Clone(a.Conduct)
	fix := cmp.Or(remedyOfAct[m.Act], a.Remedy, cause.TypicalFix(c, *cmp.Or(c.Difference, &cause.WriteDifference{})))
	if a.Partial != "" && m.Act != cause.DropsError {
		lines = append(lines, "just before the failure, it had succeeded in "+a.Partial)
	}
	switch {
	case m.Act == cause.Skips && m.Failed != "":
		fix = completeOnRetry
	case m.Act == cause.LacksWrite:
		fix = "add code to " + m.Request
	case m.Act == cause.Repeats && m.Failed != "":
		fix = ""
	}
	if text := mark(m, len(lines) > 0); text != "" {
		lines = append(lines, text)
	} else if len(lines) == 0 && (c.Difference != nil || c.Key != "") {
		lines = append(lines, cause.Describe(c))
	}
	if m.Values != "" {
		lines = append(lines, "in the end, "+m.Values)
	}
	if m.Logged != "" {
		lines = append(lines, "unlike a passing run, the reconcile logs: "+m.Logged)
	}
	if fix != "" {
		lines = append(lines, "suggested fix: "+fix)
	}
	return lines
}

// isSelfContained reports whether the sentence about a mark also says that a reconcile follows the change.
func isSelfContained(m cause.Mark) bool {
	return slices.Contains([]cause.Act{
		cause.Skips, cause.SkipsField, cause.OmitsField, cause.MergesOnly, cause.FindsNoChange, cause.LacksWrite,
	}, m.Act)
}

// reconcileOf names the reconcile that runs a marked line, with its key if that is known.
func reconcileOf(m cause.Mark) string {
	if m.Key == "" {
		return "the reconcile"
	}
	return "the reconcile of " + m.Key
}

// inReconcile returns a clause with the key of a mark, or "".
func inReconcile(m cause.Mark) string {
	if m.Key == "" {
		return ""
	}
	return " in " + reconcileOf(m)
}

// branch says which way the reconcile goes at the condition of a mark.
func branch(m cause.Mark) string {
	switch {
	case m.Condition == "":
		return reconcileOf(m) + " returns or branches off at the marked line"
	case m.Entered:
		return reconcileOf(m) + " returns " + within(m.Condition)
	}
	return reconcileOf(m) + " skips the marked block, " + blockOf(m.Condition)
}

// blockOf quotes the condition of a block. IDs contain the condition, so only the sentence can reword that of an else branch.
func blockOf(condition string) string {
	if of, isElse := strings.CutPrefix(condition, source.ElsePrefix); isElse {
		return "the else branch of `" + of + "`"
	}
	return "`" + condition + "`"
}

// within says where a statement of a block stands.
func within(condition string) string {
	if strings.HasPrefix(condition, source.ElsePrefix) {
		return "in " + blockOf(condition)
	}
	return "under " + blockOf(condition)
}

// mark says what the operator does at a marked line, or returns "" if there is none. explained reports that the
// sentence before it gives the reason.
func mark(m cause.Mark, explained bool) string {
	request, because := cmp.Or(m.Request, "write"), ""
	switch {
	case explained:
	case m.Stale != "":
		because = ", because its cache lacks " + m.Stale
	case m.Failed != "":
		because = ", after the request to " + m.Failed + " failed"
	}
	switch m.Act {
	case cause.Skips:
		return branch(m) + ", and so does not " + request + because
	case cause.SkipsField:
		return branch(m) + ", and so does not set the new value"
	case cause.OmitsField:
		return "the reconcile sends the marked request to " + request + " after the change, but with the field as it was"
	case cause.LacksWrite:
		if m.Condition != "" {
			return branch(m) + ", which leads to the object's creation, and has no code to " + request
		}
		return "the marked line creates the object, and the reconcile has no code to " + request
	case cause.RunsLast:
		if !explained {
			return "no place was seen where the runs part; the marked line is the last that is known to have run" + inReconcile(m)
		}
	case cause.DropsError:
		return "the error of the request to " + cmp.Or(m.Failed, request) + " ends at the marked line"
	case cause.Writes:
		return "the marked line leads to the request to " + request + inReconcile(m) + because
	case cause.Repeats:
		if m.Failed != "" {
			return "the server rejects the marked request to " + request + " in every retry"
		}
		return "the marked line sends the request to " + request + " again and again"
	case cause.IgnoresEvent:
		if explained {
			return "the marked function belongs to the controller that should have run"
		}
		return "no reconcile of the controller with the marked function follows that event"
	case cause.Blocks:
		return "the reconcile never returns from the marked function after its request to " + request
	case cause.Requeues:
		return "after the request to " + m.Failed + " fails, the marked line leads to a retry without back-off"
	}
	return sentenceOfAct[m.Act]
}

// sentenceOfAct holds what mark says about the acts that need no details.
var sentenceOfAct = map[cause.Act]string{
	cause.SetsField:     "the marked line is the last to set the field before the object is written",
	cause.MergesOnly:    "the marked request is a merge patch of the desired object, which keeps each field that the object leaves out",
	cause.FindsNoChange: "the reconcile gets to the marked call after the change, but leaves the field as it is, and so sends no request",
	cause.Fails:         "the error with which the reconcile fails was followed back to the marked line",
	cause.Leaves:        "no place was seen where the runs part; as a last resort, the marked line is a write of the object",
	cause.Panics:        "the marked line panics",
	cause.IsDenied:      "the marked line sends a request that the roles do not allow",
}

// remedyOfAct holds the fixes that follow from the marked line alone.
var remedyOfAct = map[cause.Act]string{
	cause.DropsError: "return the error, so that the key is requeued",
	cause.Requeues:   "return the error, or requeue through the rate limiter, so that the delay grows",
	cause.MergesOnly: "update the object, or compute the patch from the existing one",
	cause.Blocks:     "do not wait inside a reconcile: return, and let an event or a requeue continue",
}
