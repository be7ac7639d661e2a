package search

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// cause says why a red run fails, whichever check saw it. A write too many is the cause itself.
// Of one that is left out, the log of a key says why, if there is one: there are many ways to do
// nothing. After a failed request that is not tried again, it only says how that failed. The write that
// broke a check is to blame only if what differs may follow from it.
func (p *Player) cause(r *sim.Result) Cause {
	failed := p.firstFailed(r)
	if isBuiltIn(failed.Name) || p.failsAnyway(failed.Name) { // the run's faults are not to blame
		return FaultFreeCause(failed)
	}
	d, at, differs := p.differs(r)
	var c Cause
	switch broke := stepOf(r.Trace.Steps, failed.After); {
	case !p.under[failed.After.Process]:
		c = p.keyed(r.Trace, failed, failed.At)
	case differs && d.Omitted && (at.step < broke || at.thwarted):
		c = p.keyed(r.Trace, failed, r.Trace.End) // its attempt is not over yet
	default:
		c = p.blame(r.Trace, failed)
		differs = differs && (c.Key == "" || at.step <= broke)
	}
	if differs && d.Omitted && at.thwarted && c.State != check.KeyWaits {
		c.Why = ""
	}
	if !differs || d.Omitted && c.isLogged() {
		return c
	}
	if demand := p.demand(c.Check); demand != nil && demand.Traits().Recurs {
		d.Write, _, _ = strings.Cut(d.Write, ", number ")
	}
	if c.Difference = &d; c.Key == "" {
		c.Process = d.Process
	}
	return c
}

// stepOf is the index of a decision, or -1.
func stepOf(steps []engine.Step, point engine.Point) int {
	return slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point == point })
}

// FaultFreeCause returns the cause that a search reports for a check that fails without any fault.
func FaultFreeCause(failed *check.Result) Cause {
	if isBuiltIn(failed.Name) {
		return builtIn(failed)
	}
	return Cause{Check: failed.Name}
}

// builtIn is the cause for a check that every run makes: its message has it.
func builtIn(failed *check.Result) Cause {
	line, _, _ := strings.Cut(failed.Message, "\n")
	if at := strings.LastIndex(line, ": "); at > 0 && failed.Name == check.HotLoop {
		line = line[:at] // what is repeated, without how often and when
	}
	return Cause{Check: failed.Name, Why: normalize(line)}
}

// keyed says which key of a queue is not, at an instant, where it is at the end of the written order.
func (p *Player) keyed(t *engine.Trace, failed *check.Result, until time.Duration) Cause {
	c, keys := Cause{Check: failed.Name}, p.keys(t, until)
	about := subject(p.sourceOf(failed.Name))
	var suspect *check.Key
	for _, k := range keys {
		if p.written.keys[idOf(k)].fate != fateOf(k) && (suspect == nil || about.worse(k, suspect)) {
			suspect = k
		}
	}
	why := ""
	if suspect != nil {
		why = normalize(lastLog(suspect))
	} else {
		suspect, why = p.turnOf(keys, about)
	}
	if suspect != nil {
		c.Process, c.Queue, c.Key, c.State, c.Why = suspect.Process, suspect.Queue, suspect.Name, suspect.State(), why
	}
	return c
}

// blame names the step of the code under test that violated a check, and the key
// that it was working on.
func (p *Player) blame(t *engine.Trace, failed *check.Result) Cause {
	c := Cause{Check: failed.Name, Process: failed.After.Process, Why: nameOf(failed.After)}
	for _, k := range p.keys(t, failed.At) {
		if k.Process == c.Process && k.State() == check.KeyInWork {
			c.Queue, c.Key, c.State = k.Queue, k.Name, k.State()
		}
	}
	return c
}

// firstFailed is the failing check that the file has first; those that every run
// makes by itself come after the file's, but a panic or a hot loop explains what
// comes after it. Those that fail in the written order too come last.
func (p *Player) firstFailed(r *sim.Result) *check.Result {
	var first *check.Result
	wrong := p.wrong(r)
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.OK || !slices.Contains(wrong, c.Name) {
			continue
		}
		if endsRuns(c.Name) {
			return c
		}
		if first == nil || p.failsAnyway(first.Name) && !p.failsAnyway(c.Name) {
			first = c
		}
	}
	return first
}

// failsAnyway says that a check fails in the run that others are compared with.
func (p *Player) failsAnyway(name string) bool { return slices.Contains(p.written.failed, name) }

// endsRuns says that a run is over when this check fails.
func endsRuns(name string) bool { return name == check.NoPanic || name == check.HotLoop }

func isBuiltIn(name string) bool {
	switch name {
	case check.NoPanic, check.HotLoop, check.NoLeak, check.NoExit:
		return true
	}
	return false
}

// A subject is what a check is about: the text of its expressions.
type subject string

// sourceOf is the text of the expressions of a check.
func (p *Player) sourceOf(name string) string {
	if e, ok := p.demand(name).(*check.Eventually); ok {
		return e.Expr.Source + e.OfWhen.Source
	}
	return ""
}

// demand is what the check of that name demands, or nil.
func (p *Player) demand(name string) check.Demand {
	for i := range p.Story.Expect {
		if c := &p.Story.Expect[i]; c.Name == name {
			return c.Demand
		}
	}
	return nil
}

// worse says which of two keys explains more: one that the check names, then one
// that waits or is stuck more than one that was dropped, then the one that was
// worked on later.
func (s subject) worse(a, b *check.Key) bool {
	return cmp.Or(cmp.Compare(s.names(a), s.names(b)), cmp.Compare(badness(a.State()), badness(b.State())), cmp.Compare(a.Last(), b.Last())) > 0
}

func (s subject) names(k *check.Key) int {
	if strings.Contains(string(s), `"`+k.Name+`"`) {
		return 1
	}
	return 0
}

func badness(s check.State) int {
	return slices.Index([]check.State{check.KeyDropped, check.KeyLost, check.KeyQueued, check.KeyWaits, check.KeyInWork}, s)
}

// keys are those of the processes under test.
func (p *Player) keys(t *engine.Trace, until time.Duration) []*check.Key {
	return slices.DeleteFunc(check.Keys(t, until), func(k *check.Key) bool { return !p.under[k.Process] || k.State() == "" })
}

func idOf(k *check.Key) [3]string { return [3]string{k.Process, k.Queue, k.Name} }

func fateOf(k *check.Key) string { return string(k.State()) + " " + lastLog(k) }

// lastLog is the last that a key's last attempt logged.
func lastLog(k *check.Key) string {
	if logs := k.Logs(); len(logs) > 0 {
		return logs[len(logs)-1].Text
	}
	return ""
}

// turnOf finds a cause where a check failed although every key ended as in the
// undisturbed run: the work on one of them must have gone another way in between.
// It compares log lines. Of the keys whose lines differ it takes the one that
// explains most, with the line that leaves says.
func (p *Player) turnOf(keys []*check.Key, about subject) (turned *check.Key, why string) {
	for _, k := range keys {
		line := leaves(said(k), p.written.keys[idOf(k)].said, about != "")
		if line != "" && (turned == nil || about.worse(k, turned)) {
			turned, why = k, line
		}
	}
	return turned, why
}

// said is what was logged of a key, without what differs from run to run.
func said(k *check.Key) []string {
	lines := k.Said()
	for i := range lines {
		lines[i] = normalize(lines[i])
	}
	return lines
}

// leaves is the last line of a run that the undisturbed run does not have. If
// there is none, and the run was complete, it is the first line that is missing in
// it, with "never" before it. It is empty if the lines are the same.
func leaves(said, written []string, complete bool) string {
	for _, line := range slices.Backward(said) {
		if !slices.Contains(written, line) {
			return line
		}
	}
	for _, line := range written {
		if complete && !slices.Contains(said, line) {
			return "never: " + line
		}
	}
	return ""
}
