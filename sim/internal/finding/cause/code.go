package cause

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Suspects lists the places in the code under test to look at, the likeliest first.
type Suspects []CodeAction

// A CodeAction is one action of the code under test, such as a request or a log call, with its source
// positions. A position has the form "internal/controller/widget.go:88 (*Reconciler).ensure".
type CodeAction struct {
	What string   `json:"what"`
	At   []string `json:"at"`
}

// These constants limit how many source positions a CodeAction shows: of a request's call stack, of a queue
// operation, of a log call, of event handlers, and of the functions of a reconcile.
const (
	maxRequestFrames      = 4
	maxQueueFrames        = 2
	maxLogFrames          = 3
	maxHandlers           = 3
	maxReconcileFunctions = 5
)

// Tell returns one sentence for each place.
func (c Suspects) Tell() (lines []string) {
	for _, p := range c {
		lines = append(lines, p.What+": "+strings.Join(p.At, ", ")+".")
	}
	return lines
}

// requestStack labels the call stack of the request that caused the failure.
const requestStack = "Call stack of the request, innermost first"

// lastLogLine labels the position of the last log line.
const lastLogLine = "The last log line comes from"

// add appends a place with at most limit positions, unless there are none.
func (c *Suspects) add(what string, at []string, limit int) {
	if len(at) > 0 {
		*c = append(*c, CodeAction{what, at[:min(len(at), limit)]})
	}
}

// Locate returns the code to look at for a failing run. detailed is the trace of the same run with
// call stacks, and reference returns such a trace of the reference run. Recording call stacks is
// slow, so the caller repeats the runs only for this.
func (a *Analyzer) Locate(failing *run.Result, detailed *engine.Trace, reference func() *engine.Trace, schedule fault.Schedule, cause Cause) Suspects {
	c := a.places(failing, detailed, reference, schedule)
	if !cause.isLogged() || cause.State == check.KeyWaits { // for a retried key the log line is no help: the error is logged far from where it arises
		return c
	}
	for _, n := range slices.Backward(detailed.Notes) {
		if n.Source == protocol.SourceLog && n.Process == cause.Process && len(n.Callers) > 0 && Normalize(n.Text) == cause.Why {
			var there Suspects
			there.add("The controller logs that line and gives up at", onePerFunction(n.Callers), maxLogFrames)
			return append(there, slices.DeleteFunc(c, func(p CodeAction) bool { return p.What == lastLogLine })...)
		}
	}
	return c
}

// places returns the code around the write in which a failing run differs from the reference run.
func (a *Analyzer) places(failing *run.Result, detailed *engine.Trace, reference func() *engine.Trace, schedule fault.Schedule) (c Suspects) {
	until := a.FirstFailed(failing).At
	if written := CodeOfViolation(detailed, failing.Violations, a.FirstFailed(failing).Name, a.underTest); written != nil && len(schedule) == 0 {
		return written
	}
	d, ok := a.Compare(failing)
	if !ok || directCause(detailed, until) != nil {
		return CodeAt(detailed, until, a.underTest)
	}
	if !d.Omitted {
		c.add(requestStack, requestFrames(detailed, d.requestIndex), maxRequestFrames)
		c.add("The key being reconciled was enqueued at", enqueuedAt(detailed, d.requestIndex), 1)
		return c
	}
	passing := callStack(reference(), d.requestIndex)
	c.add("On the code path to the skipped write, the failing run gets no further than", reached(detailed, d.Step, passing), 1)
	c.add("Call stack of the write in the passing run, innermost first", onePerFunction(passing), maxRequestFrames)
	for _, f := range schedule {
		i := slices.IndexFunc(detailed.Steps, func(s engine.Step) bool { return s.Point.String() == f.Point })
		if i < 0 || !a.underTest[detailed.Steps[i].Point.Process] {
			continue
		}
		if detailed.Steps[i].Failed() {
			c.add("The failed request was made at", requestFrames(detailed, i), maxQueueFrames)
		}
		if IsDelivery(&detailed.Steps[i]) && triggersNothing(detailed, i) {
			c.add("The delayed event triggered no reconcile; it was handled in", rarestFirst(detailed, ranAfter(detailed, i)), maxHandlers)
		}
	}
	return append(c, lastReconcile(detailed, until, a.underTest)...)
}

// CodeOfViolation returns the code that last wrote the object that the named check finds wrong. The result
// is nil if the check is not a violated oracle, or if none of the processes wrote the object. The trace t
// must have call stacks.
func CodeOfViolation(t *engine.Trace, violations []run.OracleFailure, name string, processes map[string]bool) (c Suspects) {
	v := violationOf(violations, name)
	if v == nil {
		return nil
	}
	object := v.Differences[0].Object
	if i := lastIndex(t.Steps, func(s engine.Step) bool { return processes[s.Point.Process] && changes(&s, object) }); i >= 0 {
		c.add("The operator's last write of "+object.String()+" ("+t.Steps[i].Point.Verb+") came from", requestFrames(t, i), maxRequestFrames)
	}
	return c
}

// directCause returns the call stack of a panic that was recovered, or of a request that was denied, at the
// time of a failure. The result is nil if neither happened. It is empty but not nil if a library made the
// request, because the operator's code is then not on the stack.
func directCause(t *engine.Trace, at time.Duration) Suspects {
	c := Suspects{}
	if len(t.Recovered) > 0 && t.Recovered[0].At == at {
		c.add("Call stack of the panic, innermost first", onePerFunction(t.Recovered[0].Callers), maxRequestFrames)
		return c
	}
	if i := slices.IndexFunc(t.Steps, func(s engine.Step) bool { return s.At == at && s.Denial != nil }); i >= 0 {
		c.add(requestStack, requestFrames(t, i), maxRequestFrames)
		return c
	}
	return nil
}

// CodeAt returns the code to look at when there is no passing run to compare with: what the
// processes did last before the given time.
func CodeAt(t *engine.Trace, until time.Duration, processes map[string]bool) (c Suspects) {
	c = directCause(t, until)
	if c != nil {
		return c
	}
	last := func(is func(i int) bool) int {
		for i, s := range slices.Backward(t.Steps) {
			if s.At <= until && processes[s.Point.Process] && !isHeartbeatStep(&s) && is(i) {
				return i
			}
		}
		return -1
	}
	if i := last(func(i int) bool { return len(requestFrames(t, i)) > 0 && t.Steps[i].Point.Verb != "watch" }); i >= 0 {
		what := "Call stack of the last request before the failure, innermost first"
		if t.Steps[i].At == until {
			what = requestStack
		}
		c.add(what, requestFrames(t, i), maxRequestFrames)
	}
	ignored := func(i int) bool { return IsDelivery(&t.Steps[i]) && triggersNothing(t, i) }
	i := -1
	if n := lastQueueOp(t, until, processes); n != nil { // prefer an event for the object that has the key's name
		i = last(func(i int) bool { return t.Steps[i].Point.Object == n.Key && ignored(i) })
	}
	if i < 0 {
		i = last(ignored)
	}
	if i >= 0 {
		c.add("The last event that triggered no reconcile was handled in", rarestFirst(t, ranAfter(t, i)), maxHandlers)
	}
	return append(c, lastReconcile(t, until, processes)...)
}

// lastReconcile describes how the last reconcile before the given time ended: its last queue
// operation, its last log line and the functions that ran.
func lastReconcile(t *engine.Trace, until time.Duration, processes map[string]bool) (c Suspects) {
	if n := lastQueueOp(t, until, processes); n != nil {
		c.add("The last queue operation ("+n.Op+" "+n.Key+") was at", onePerFunction(n.Callers), maxQueueFrames)
		until = n.At
	}
	if n := lastLine(t, until, processes); n != nil {
		c.add(lastLogLine, onePerFunction(n.Callers), maxLogFrames)
	}
	c.add("Functions that ran in the last reconcile, least often called first", rarestFirst(t, lastReconcileFunctions(t, until, processes)), maxReconcileFunctions)
	return c
}

// lastLine returns the last log line of the processes up to the given time, unless they dequeued
// another key after it.
func lastLine(t *engine.Trace, until time.Duration, processes map[string]bool) *engine.Note {
	for i := range slices.Backward(t.Notes) {
		switch n := &t.Notes[i]; {
		case n.At > until || !processes[n.Process]:
		case n.Source == protocol.SourceLog:
			return n
		case n.Op == protocol.QueueGet:
			return nil
		}
	}
	return nil
}

// lastQueueOp returns the last queue operation of the processes up to the given time. A Get counts
// only if no Done followed it.
func lastQueueOp(t *engine.Trace, until time.Duration, processes map[string]bool) (last *engine.Note) {
	done := map[[2]string]bool{}
	for i := range slices.Backward(t.Notes) {
		n := &t.Notes[i]
		key := [2]string{n.Source, n.Key}
		switch {
		case n.At > until || !processes[n.Process] || n.Source == protocol.SourceLog:
		case n.Op == protocol.QueueDone:
			done[key] = true
		case n.Op == protocol.QueueGet && !done[key]:
			return n
		case n.Op != protocol.QueueGet && last == nil:
			last = n
		}
	}
	return last
}

// callStack returns the call stack of a step's request, innermost first.
func callStack(t *engine.Trace, step int) []string {
	if step >= len(t.Steps) || t.Steps[step].Exchange == nil {
		return nil
	}
	return t.Steps[step].Exchange.Callers
}

func requestFrames(t *engine.Trace, step int) []string { return onePerFunction(callStack(t, step)) }

// onePerFunction keeps the first position of each function, which drops the frames around its
// closures.
func onePerFunction(callers []string) (all []string) {
	named := map[string]bool{}
	for _, at := range callers {
		if function := functionOf(at); !named[function] {
			named[function] = true
			all = append(all, at)
		}
	}
	return all
}

// functionOf returns the function of a position. A closure counts as its enclosing function.
func functionOf(at string) string { return callstack.Parse(at).Declaration() }

// enqueuedAt returns the call stack that enqueued the key which the process was reconciling at a
// step.
func enqueuedAt(t *engine.Trace, step int) []string {
	var taken *engine.Note
	for i := range slices.Backward(t.Notes) {
		n := &t.Notes[i]
		switch {
		case n.After > step || n.Process != t.Steps[step].Point.Process:
		case taken == nil && n.Op == protocol.QueueGet:
			taken = n
		case taken != nil && n.Source == taken.Source && n.Key == taken.Key && strings.HasPrefix(n.Op, protocol.QueueAdd):
			return n.Callers
		}
	}
	return nil
}
