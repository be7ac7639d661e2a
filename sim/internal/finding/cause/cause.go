package cause

import (
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Cause is the reason why runs fail. All runs with the same cause are reported as one finding,
// whichever faults were injected.
type Cause struct {
	Check string `json:"check"` // the first failed check, in file order
	// Process, Queue and Key identify the work queue key that is in the wrong state, if there is
	// one.
	Process string `json:"process,omitempty"`
	Queue   string `json:"queue,omitempty"`
	Key     string `json:"key,omitempty"`
	// State is the state of that key. Why is the last log line of its last reconcile, without the
	// parts that vary between runs.
	State check.State `json:"state,omitempty"`
	Why   string      `json:"why,omitempty"`
	// Difference is the first write that differs from the reference run. It identifies the cause,
	// unless a write is omitted and the key's log says why.
	Difference *WriteDifference `json:"difference,omitempty"`
}

// ID returns a short identifier of the cause, which is the same in every scenario and search.
// Baseline files store it, so the texts in the fields of a cause must not change.
func (c Cause) ID() string { return c.frozen().ID() }

// frozen returns the cause as package ids digests it.
func (c Cause) frozen() ids.CauseKey {
	key := ids.CauseKey{Check: c.Check, Queue: c.Queue, Key: c.Key, State: string(c.State), Why: c.Why}
	if c.Difference != nil {
		key.Difference = new(c.Difference.frozen())
	}
	return key
}

// isLogged reports whether a log line of the key is what identifies the cause.
func (c Cause) isLogged() bool { return c.Difference == nil && c.Key != "" && c.Why != "" }

// String describes the cause in one line.
func (c Cause) String() string { return c.frozen().String() }

// outlivedLease is the Cause.Why of a leader that does not stop. It enters the IDs of findings.
const outlivedLease = "a leader does not stop when it loses the lease"

// Cause returns why a run fails, independently of which check detected it.
//   - An extra write is itself the cause.
//   - An omitted write can have many reasons, so the key's last log line identifies the cause, if
//     there is one. After a failed request that is never retried, that line only describes the
//     failure, and is ignored.
//   - If a write of the controller violated the check, the difference counts only if it may have
//     led to that write.
func (a *Analyzer) Cause(r *run.Result) Cause {
	failed := a.FirstFailed(r)
	if IsBuiltIn(failed.Name) || a.FailsAnyway(failed.Name) { // the cause does not depend on the injected faults
		return FaultFreeCause(failed)
	}
	if a.outlivesLease(r) {
		return Cause{Check: failed.Name, Why: outlivedLease}
	}
	return a.Blamed(r).causeOf(r, failed)
}

// causeOf is Cause for a check that fails only with faults.
func (a *Analyzer) causeOf(r *run.Result, failed *check.Result) Cause {
	d, differs := a.compareWrites(r, allWrites)
	var c Cause
	switch broke := stepOf(r.Trace.Steps, failed.After); {
	case !a.underTest[failed.After.Process]:
		c = a.keyCause(r.Trace, failed, failed.At)
	case differs && d.Omitted && (d.Step < broke || d.failedForGood):
		c = a.keyCause(r.Trace, failed, r.Trace.End) // the reconcile is still in progress when the check fails
	default:
		c = a.stepCause(r.Trace, failed)
		differs = differs && (c.Key == "" || d.Step <= broke)
	}
	if differs && d.Omitted && d.failedForGood && c.State != check.KeyWaits {
		c.Why = ""
	}
	if !differs || d.Omitted && c.isLogged() {
		return c
	}
	if demand := demandOf(a.scenario, c.Check); demand != nil && demand.Traits().Recurs {
		d.Write = strings.TrimSuffix(d.Write, d.ordinal) // drop the ", number N" suffix, which varies if the controller creates objects periodically
	}
	c.Difference = new(d.WriteDifference) // a copy, so that a cause keeps no run alive
	if c.Key == "" {
		c.Process = d.Process
	}
	return c
}

// FaultFreeCause returns the cause that a search reports for a check that fails without any fault.
func FaultFreeCause(failed *check.Result) Cause {
	if IsBuiltIn(failed.Name) {
		return builtInCause(failed)
	}
	return Cause{Check: failed.Name, Why: failed.Symptom}
}

// builtInCause derives the cause of a failed built-in check from the first line of its message.
func builtInCause(failed *check.Result) Cause {
	line, _, _ := strings.Cut(failed.Message, "\n")
	if at := strings.LastIndex(line, ": "); at > 0 && failed.Name == check.HotLoop {
		line = line[:at] // keep the name of the repeated request; drop its count and time
	}
	return Cause{Check: failed.Name, Why: Normalize(line)}
}

// stepCause names the step of the code under test that violated a check, and the key that was being
// reconciled.
func (a *Analyzer) stepCause(t *engine.Trace, failed *check.Result) Cause {
	c := Cause{Check: failed.Name, Process: failed.After.Process, Why: PointName(failed.After)}
	for _, k := range a.keys(t, failed.At) {
		if k.Process == c.Process && k.State() == check.KeyInWork {
			c.Queue, c.Key, c.State = k.Queue, k.Name, k.State()
		}
	}
	return c
}

// These patterns match the text that varies between runs with the same cause: quoted and key=value
// parts of log lines, the type of an injected failure, and resourceVersions.
var (
	quoted   = regexp.MustCompile(`"[^"]*"`)
	valued   = regexp.MustCompile(`=\S+`)
	injected = regexp.MustCompile(`(injected: |the server has received too many requests ).*`)
	versions = regexp.MustCompile(`(?i)(resourceversion[ a-z]*\(?)\d+`)
)

// Normalize replaces the parts of a log line or message that differ between runs with the same
// cause, such as generated names and resource versions, with "*".
func Normalize(text string) string {
	text = injected.ReplaceAllString(text, "injected: *")
	text = versions.ReplaceAllString(state.WithoutSuffixesAndTimes(text), "$1*")
	return valued.ReplaceAllString(quoted.ReplaceAllString(text, `"*"`), "=*")
}
