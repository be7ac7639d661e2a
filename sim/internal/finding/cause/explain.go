package cause

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// maxUnknown is how many stale or missing objects an explanation lists.
const maxUnknown = 3

// Explain describes in sentences why a run fails, compared with the reference run. minimal is true
// if shrinking has shown that no smaller schedule fails for the same cause.
func (a *Analyzer) Explain(failing *run.Result, schedule fault.Schedule, cause Cause, code Suspects, minimal bool) []string {
	lines := slices.Concat(a.explainDifference(failing, cause), a.explainBackoff(failing, cause), code.Tell())
	for _, one := range schedule {
		if less := fault.Shorter(one); less > 0 && minimal {
			lines = append(lines, fmt.Sprintf("The failure needs a delay of %s; it does not occur with %s.", syntax.ShortDuration(one.Delay), syntax.ShortDuration(less)))
		}
		lines = append(lines, fmt.Sprintf("In a real cluster, this fault corresponds to %s.", fault.Means(one)))
	}
	return slices.Compact(lines)
}

// explainDifference describes the write that differs, and what was stale or missing in the
// process's cache then. For a hot loop without such a write, it describes the cache at the end of
// the run.
func (a *Analyzer) explainDifference(failing *run.Result, cause Cause) (lines []string) {
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	steps := failing.Trace.Steps
	d, ok := a.Compare(failing)
	if !ok {
		if last := len(steps) - 1; a.FirstFailed(failing).Name == check.HotLoop && last >= 0 && a.underTest[steps[last].Point.Process] {
			return explainUnknown(steps, Divergence{Step: last, unknown: staleObjects(steps, steps[last].Point.Process)})
		}
		return nil
	}
	if len(a.reference.faults) == 0 && cause.Difference != nil && cause.Difference.frozen() == d.frozen() {
		return explainUnknown(steps, d) // describe only the cache; Cause.Summary describes the rest
	}
	when := "in a run without faults"
	if others := a.reference.faults; len(others) > 0 {
		when = "in a passing run with fewer faults (" + strings.Join(DescribeFaults(others), ", and ") + ")"
	}
	if d.Omitted {
		say("%s skips a write that it makes %s: %s.", d.Process, when, d.Write)
	} else {
		say("%s makes a write that it does not make %s: %s.", d.Process, when, d.Write)
	}
	lines = append(lines, explainUnknown(steps, d)...)
	if d.Unheard != "" {
		say("In the passing run, that write follows a watch event that the failing run never delivers: %s.", d.Unheard)
	}
	if d.Failed != "" {
		say("Before that, this request failed: %s.", d.Failed)
	}
	return lines
}

// explainUnknown describes the objects that were stale or missing in the cache when the process
// decided to make or skip a write.
func explainUnknown(steps []engine.Step, d Divergence) (lines []string) {
	refs := slices.SortedFunc(maps.Keys(d.unknown), func(a, b engine.Ref) int { return cmp.Compare(a.String(), b.String()) })
	for _, ref := range refs[:min(len(refs), maxUnknown)] {
		lines = append(lines, fmt.Sprintf("When the controller acted at %s, %s.", check.FormatTime(steps[d.Step].At), cacheState(steps[:d.Step+1], ref, d.unknown[ref])))
	}
	return lines
}

// explainBackoff describes a key that is requeued, but with a back-off that ends too late.
func (a *Analyzer) explainBackoff(failing *run.Result, c Cause) []string {
	if c.State != check.KeyWaits {
		return nil
	}
	for _, k := range a.keys(failing.Trace, a.FirstFailed(failing).At) {
		if idOf(k) == [3]string{c.Process, c.Queue, c.Key} && k.State() == check.KeyWaits {
			return []string{"When the check fails, " + k.Fate() + "."}
		}
	}
	return nil
}

// cacheState describes how a process's cached copy of an object differed from the server's.
func cacheState(steps []engine.Step, ref engine.Ref, old bool) string {
	for _, s := range slices.Backward(steps) {
		for _, c := range s.Changes {
			switch {
			case c.Ref != ref || c.After == nil:
			case old:
				return fmt.Sprintf("its cache had a stale version of %s, which was updated at %s", ref, check.FormatTime(s.At))
			case c.Before == nil:
				return fmt.Sprintf("its cache did not have %s, which was created at %s", ref, check.FormatTime(s.At))
			}
		}
	}
	return fmt.Sprintf("%s differed from its state in the passing run", ref)
}

// Summary describes the cause in one line. Unlike String, which defines the ID, it is meant for
// people and may change.
func (c Cause) Summary() string {
	return strings.TrimSuffix(c.Check+": "+Describe(c), ": ")
}

// Describe returns Cause.Summary without the name of the check.
func Describe(c Cause) string {
	switch d := c.Difference; {
	case d != nil:
		return d.explanation()
	case c.Key == "":
		return c.Why
	case c.Why == "":
		return fmt.Sprintf("key %s of queue %s %s", c.Key, c.Queue, keyStates[c.State])
	}
	return fmt.Sprintf("key %s of queue %s %s: %s", c.Key, c.Queue, keyStates[c.State], c.Why)
}

func (d WriteDifference) explanation() string {
	text := fmt.Sprintf("%s makes an extra write (%s)", d.Process, d.Write)
	if d.Omitted {
		text = fmt.Sprintf("%s skips a write (%s)", d.Process, d.Write)
	}
	switch {
	case d.Unheard != "":
		text += " because it never receives the event " + d.Unheard
	case len(d.Unknown) > 0:
		text += " while its cache is stale (it lacks " + d.Unknown.String() + ")"
	case d.Failed != "":
		text += " after a failed request (" + d.Failed + ")"
	}
	return text
}

// keyStates describes the state of a queue key, as the end of a sentence.
var keyStates = map[check.State]string{
	check.KeyDropped: "is never requeued", check.KeyWaits: "is waiting for its retry", check.KeyQueued: "is queued",
	check.KeyInWork: "is being reconciled", check.KeyLost: "is lost when its process exits",
}

// TypicalFix suggests the change that fixes most races with a cause, or returns "". d is the difference from the
// nearest passing run.
func TypicalFix(c Cause, d WriteDifference) string {
	switch {
	case c.Check == check.HotLoop:
		return "requeue with back-off, also after a conflict"
	case c.State == check.KeyWaits:
		return "watch the object that the reconcile waits for, instead of relying on the back-off"
	case d.Unheard != "":
		return "reconcile from the current state, not from an event, which may never arrive"
	case d.Omitted && len(d.Unknown) > 0:
		return "enqueue the key when the cache receives " + d.Unknown.String()
	case d.Omitted && d.Failed != "":
		return "retry after the failure, and let the retry complete the partial work"
	case len(d.Unknown) > 0 || d.Failed != "":
		return "use a fixed name or a resourceVersion precondition, so that such a write fails"
	}
	return ""
}

// DescribeFault returns a fault's decision point and what happens there.
func DescribeFault(f engine.Fault) string { return f.Point + " " + fault.Text(f) }

// DescribeFaults returns one description for each fault of a schedule.
func DescribeFaults(of fault.Schedule) []string {
	all := make([]string, len(of))
	for i, f := range of {
		all[i] = DescribeFault(f)
	}
	return all
}
