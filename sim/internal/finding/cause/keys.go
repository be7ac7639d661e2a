package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// keyCause finds the queue key whose state at the given time differs from its final state in the
// reference run.
func (a *Analyzer) keyCause(t *engine.Trace, failed *check.Result, until time.Duration) Cause {
	c, keys := Cause{Check: failed.Name}, a.keys(t, until)
	about := checkSource(a.sourceOf(failed.Name))
	var suspect *check.Key
	for _, k := range keys {
		if a.reference.keys[idOf(k)].fate != fateOf(k) && (suspect == nil || about.explainsMore(k, suspect)) {
			suspect = k
		}
	}
	why := ""
	if suspect != nil {
		why = Normalize(lastLog(suspect))
	} else {
		suspect, why = a.divergentKey(keys, about)
	}
	if suspect != nil {
		c.Process, c.Queue, c.Key, c.State, c.Why = suspect.Process, suspect.Queue, suspect.Name, suspect.State(), why
	}
	return c
}

// checkSource is the source text of a check's expressions.
type checkSource string

// sourceOf returns the source text of the named check, if it is an eventually check.
func (a *Analyzer) sourceOf(name string) string {
	if e, ok := demandOf(a.scenario, name).(*check.Eventually); ok {
		return e.Expr.Source + e.OfWhen.Source
	}
	return ""
}

// explainsMore reports whether work queue key a is more likely than b to have caused the failure.
// It prefers a key that the check names, then one that is waiting or stuck over one that was
// dropped, then the one reconciled later.
func (s checkSource) explainsMore(a, b *check.Key) bool {
	return cmp.Or(cmp.Compare(s.names(a), s.names(b)), cmp.Compare(badness(a.State()), badness(b.State())), cmp.Compare(a.Last(), b.Last())) > 0
}

func (s checkSource) names(k *check.Key) int {
	if strings.Contains(string(s), `"`+k.Name+`"`) {
		return 1
	}
	return 0
}

func badness(s check.State) int {
	return slices.Index([]check.State{check.KeyDropped, check.KeyLost, check.KeyQueued, check.KeyWaits, check.KeyInWork}, s)
}

// keys returns the queue keys that may identify a cause. Those of a main function do not, because users have stored the
// IDs that its failures get without them.
func (a *Analyzer) keys(t *engine.Trace, until time.Duration) []*check.Key {
	ofMain := map[string]bool{}
	for i := range t.Notes {
		if n := &t.Notes[i]; n.Op == protocol.QueueGet && n.Text != "" && a.underTest[n.Process] {
			ofMain[n.Process] = true
		}
	}
	if len(ofMain) == len(a.underTest) {
		return nil
	}
	return slices.DeleteFunc(check.Keys(t, until), func(k *check.Key) bool { return !a.underTest[k.Process] || ofMain[k.Process] || k.State() == "" })
}

func idOf(k *check.Key) [3]string { return [3]string{k.Process, k.Queue, k.Name} }

func fateOf(k *check.Key) string { return string(k.State()) + " " + lastLog(k) }

// lastLog returns the last line that a key's last reconcile logged.
func lastLog(k *check.Key) string {
	if logs := k.Logs(); len(logs) > 0 {
		return logs[len(logs)-1].Text
	}
	return ""
}

// divergentKey finds the work queue key that probably caused a failure, for the case that every key ends in
// the same state as in the reference run. Some reconcile must then have taken another code path, so
// divergentKey looks for keys whose log lines differ. It returns the likeliest of those keys, with the line
// that divergentLine picks.
func (a *Analyzer) divergentKey(keys []*check.Key, about checkSource) (suspect *check.Key, why string) {
	for _, k := range keys {
		line := divergentLine(normalizedLog(k), a.reference.keys[idOf(k)].log, about != "")
		if line != "" && (suspect == nil || about.explainsMore(k, suspect)) {
			suspect, why = k, line
		}
	}
	return suspect, why
}

// normalizedLog returns the log lines of a key, without the parts that vary between runs.
func normalizedLog(k *check.Key) []string {
	lines := k.Said()
	for i := range lines {
		lines[i] = Normalize(lines[i])
	}
	return lines
}

// divergentLine returns the last log line that the reference run lacks. If there is none and
// complete is set, it returns the first line of the reference run that is missing here, prefixed
// with "never: ". It returns "" if the lines agree.
func divergentLine(lines, reference []string, complete bool) string {
	for _, line := range slices.Backward(lines) {
		if !slices.Contains(reference, line) {
			return line
		}
	}
	for _, line := range reference {
		if complete && !slices.Contains(lines, line) {
			return "never: " + line
		}
	}
	return ""
}
