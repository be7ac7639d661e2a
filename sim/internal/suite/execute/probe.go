package execute

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/probing"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A probeLink connects the script of a probe to the driver, and implements probing.Clusters.
type probeLink struct {
	driver *driver
	script *probing.ProbeScript
}

// linkProbe returns nil if the run has no probe.
func linkProbe(d *driver) *probeLink {
	if d.Plan == nil || d.Plan.Probe == nil {
		return nil
	}
	l := &probeLink{driver: d}
	l.script = probing.NewScript(*d.Plan.Probe, l)
	d.recorder.OnWrite = l.script.Wrote
	return l
}

// isOver reports whether a probe has ended. l may be nil.
func (l *probeLink) isOver() bool { return l != nil && l.script.IsOver() }

// answer returns the wire.ProbeOrder for a stop, as JSON.
func (l *probeLink) answer(stop wire.ProbeStop) ([]byte, error) {
	writes := l.driver.recorder.WritesOf(stop.Test)
	return json.Marshal(l.script.Next(stop, writes, l.driver.outer.Elapsed()))
}

// recovered passes on a panic. l may be nil.
func (l *probeLink) recovered(a *protocol.Arrival, now time.Duration) {
	if l == nil || onTestGoroutine(a.Callers) {
		return
	}
	l.script.Recovered(suite.ProbePanic{At: now, Value: a.Text, Stack: stackOf(a.Callers, l.driver.Module)})
}

// queued passes on the note of a work queue. l may be nil.
func (l *probeLink) queued(a *protocol.Arrival, now time.Duration) {
	if l == nil {
		return
	}
	o := suite.QueueOperation{At: now, Queue: a.Source, Op: a.Op, Key: a.Key}
	switch a.Op {
	case protocol.QueueAddAfter, protocol.QueueRateLimited:
		o.Delay, _ = time.ParseDuration(a.Text) // no delay has no text
	case protocol.QueueGet:
		o.CancelsDelay = a.Text == protocol.GetByPriority
	case protocol.QueueAdd, protocol.QueueDone:
	default:
		return
	}
	l.script.Queued(o)
}

// addTo completes the result of a run that has ended. l may be nil.
func (l *probeLink) addTo(r *suite.SuiteResult) {
	if l == nil {
		return
	}
	r.Probe = l.script.Run()
	if l.script.IsOver() {
		r.Ending = suite.Finished
		r.Unfinished = nil
	}
}

var errClusterStopped = errors.New("the test has stopped its API server")

// cluster returns nil if the cluster has ended.
func (l *probeLink) cluster(number int) *environment.SimulatedEnvironment {
	for _, e := range l.driver.environments {
		if e.Number == number {
			return e
		}
	}
	return nil
}

func (l *probeLink) StartCollectors(done func(error)) {
	left := len(l.driver.environments)
	if left == 0 {
		done(errClusterStopped)
	}
	var all error
	for _, e := range l.driver.environments {
		e.StartCollectors(func(err error) {
			all = errors.Join(all, err)
			left--
			if left == 0 {
				done(all)
			}
		})
	}
}

func (l *probeLink) MarkEnqueue() {
	for _, e := range l.driver.environments {
		e.MarkEnqueue()
	}
}

func (l *probeLink) Delete(cluster int, ref engine.Ref, done func(error)) {
	e := l.cluster(cluster)
	if e == nil {
		done(errClusterStopped)
		return
	}
	e.Delete(ref, done)
}

func (l *probeLink) Create(cluster int, ref engine.Ref, content map[string]any, status any, done func(error)) {
	e := l.cluster(cluster)
	if e == nil {
		done(errClusterStopped)
		return
	}
	e.Create(ref, content, status, done)
}
