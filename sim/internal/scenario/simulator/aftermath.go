package simulator

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An ending is the state of what follows the regular end of a run: the aftermath, then the evaluation
// of the checks, then the restart probe.
type ending struct {
	options Options
	at      time.Duration // when the run ends, unless it is extended
	waited  bool
	result  *run.Result // the result before the probe; nil until the probe begins
	probe   run.Probe
}

func (e *ending) extend(run *engine.Engine, by time.Duration) {
	e.at += by
	run.Extend(by)
}

// startupRequests and startupTime bound the work of a controller that starts: its lists, and its first
// reconciles.
const (
	startupRequests = 100
	startupTime     = time.Minute
)

// proceed is called when the engine has reached its end. It reports whether it has extended the run.
func (w *SimulatedCluster) proceed() bool {
	e := &w.ending
	o, steps := &e.options, w.Engine.Trace().Steps
	switch {
	case w.Engine.Stopped().Cause != "":
		return false
	case o.inRealTime() && o.end == 0 && o.busy():
		e.extend(w.Engine, time.Second)
		return true
	case o.Aftermath.Wait > 0 && !e.waited:
		e.waited = true
		e.extend(w.Engine, o.Aftermath.Wait)
		if o.Aftermath.Restart {
			w.restartControllers()
		}
		return true
	case !o.probe || w.isBroken():
		return false
	case e.result == nil:
		e.result, e.probe.First = &run.Result{}, len(steps)
		w.result(e.result, o)
	case e.probe.Second == 0 && run.Wrote(steps[e.probe.First:], w.controllers()):
		e.probe.Second = len(steps)
	default:
		return false
	}
	e.extend(w.Engine, w.restartTime())
	w.restartControllers()
	return true
}

func (w *SimulatedCluster) controllers() (names []string) {
	for _, c := range w.Scenario.Controllers {
		names = append(names, c.Name)
	}
	return names
}

func (w *SimulatedCluster) restartControllers() {
	for _, process := range w.controllers() {
		w.Engine.After(engine.Point{Process: process, Verb: engine.VerbStop}, 0, func() engine.Outcome {
			w.stopController(process)
			w.startAfter(process, 0)
			return engine.Outcome{Text: engine.OutcomeOK}
		})
	}
}

// restartTime returns how long restarted controllers may take to do their work. They first have to wait
// until the Lease of their predecessor expires.
func (w *SimulatedCluster) restartTime() time.Duration {
	var lease int64
	for _, o := range w.Objects("Lease") {
		if seconds, _ := fakekit.Int(o, "spec", "leaseDurationSeconds"); fakekit.String(o, "metadata", "namespace") != "kube-node-lease" {
			lease = max(lease, min(seconds, 600))
		}
	}
	return startupTime + time.Duration(lease)*time.Second + startupRequests*w.ending.options.latency(w.compiled).Request
}

// isBroken reports whether the run has no end state: it has ended early, a process keeps exiting, or a
// controller is in a loop.
func (w *SimulatedCluster) isBroken() bool {
	return w.Engine.Stopped().Cause != "" || len(w.exits()) > 0 || w.isLooping()
}

// loopWrites is the number of writes per second that shows a controller to be in a loop, if it keeps
// that up for two seconds.
const loopWrites = 20

func (w *SimulatedCluster) isLooping() bool {
	var writes [2]int
	for _, s := range slices.Backward(w.Engine.Trace().Steps) {
		second := int((w.Engine.Elapsed() - s.At) / time.Second)
		if second >= len(writes) {
			break
		}
		if len(s.Changes) > 0 && w.isController(s.Point.Process) {
			writes[second]++
		}
	}
	return min(writes[0], writes[1]) >= loopWrites
}

// finish fills in the result of a run that has ended.
func (w *SimulatedCluster) finish(r *outcome) {
	e := &w.ending
	if e.result == nil {
		w.result(r.Result, &e.options)
		r.run = oracle.JudgedRun{Trace: r.Trace, Events: w.timeline.done, Broken: w.isBroken()}
		return
	}
	e.result.Scenario, e.result.Variant, e.result.Seed = r.Scenario, r.Variant, r.Seed
	*r.Result = *e.result
	events := slices.DeleteFunc(slices.Clone(w.timeline.done), func(ev run.DoneEvent) bool { return ev.Step >= e.probe.First })
	r.run = oracle.JudgedRun{Trace: r.Trace, Events: events, Probed: true}
	e.probe.Trace = w.Engine.Trace()
	if e.probe.Second == 0 {
		e.probe.Second = len(e.probe.Trace.Steps)
	}
	if !w.isBroken() && len(events) == len(w.timeline.done) { // a late event would be taken for the work of the restart
		r.run.Probe = new(e.probe)
	}
}

// grace returns how far the deadlines of the checks are extended, if they are.
func (w *SimulatedCluster) grace() (g check.Grace, ok bool) {
	if w.ending.waited {
		return check.Grace{Healed: w.Engine.Elapsed() - time.Millisecond}, true
	}
	return check.Grace{Healed: w.healed(), Bound: w.bound}, w.bound > 0
}
