// Package probing takes the steps of a probe during a run, and records what package probes needs to judge that run.
//
// The test binary asks at each stop of a test what to do. A ProbeScript answers with one order at a time, and changes the cluster
// between two orders. The stopped test mostly sleeps, so the controllers work as they would in any run.
package probing

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Clusters are the clusters of a run. Each method adds a step to a trace, and returns before that step is executed.
type Clusters interface {
	// StartCollectors implements wire.StepCollect.
	StartCollectors(done func(error))
	// MarkEnqueue only shows in the traces that every key is enqueued.
	MarkEnqueue()
	Delete(cluster int, ref engine.Ref, done func(error))
	// Create creates an object, and then gives it a status unless that is nil.
	Create(cluster int, ref engine.Ref, content map[string]any, status any, done func(error))
}

// maxEarlierStops bounds the stops of a paced test, which may write thousands of times.
const maxEarlierStops = 40

// A ProbeScript is the state of one probe.
type ProbeScript struct {
	probe    wire.PlannedProbe
	clusters Clusters
	run      suite.ProbeRun
	objects  *world.Inventory
	activity activity

	// steps holds what is left to do at the present stop, and isFinal reports that the run ends with that stop.
	steps   []wire.ProbeStep
	isFinal bool
	stops   int
	// current is the first of steps. It is nil until that step has begun.
	current *suite.ProbeStepRun
	after   string
	// pending counts the changes of the cluster that have been asked for and not executed.
	pending int
	target  *world.TrackedObject
	// rest holds the objects that wire.StepDeleteRest has yet to delete.
	rest   []*world.TrackedObject
	isOver bool
}

// NewScript returns the script of a probe.
func NewScript(p wire.PlannedProbe, clusters Clusters) *ProbeScript {
	return &ProbeScript{probe: p, clusters: clusters, objects: world.New(), activity: activity{running: map[string]bool{}}}
}

// Run returns the record so far.
func (s *ProbeScript) Run() *suite.ProbeRun {
	run := s.run
	if s.current != nil {
		run.Interrupted = new(*s.current)
	}
	return &run
}

// IsOver reports whether the run has shown all that it can.
func (s *ProbeScript) IsOver() bool { return s.isOver }

// Wrote takes a change of an object.
func (s *ProbeScript) Wrote(w suite.RecordedWrite) {
	if world.IsIncidental(w.Ref.Kind) || s.isOver {
		return
	}
	s.run.Writes = append(s.run.Writes, w)
	s.objects.Apply(w)
	s.activity.changed(w.At)
}

// Queued takes an operation of a work queue.
func (s *ProbeScript) Queued(o suite.QueueOperation) {
	s.run.Queues = append(s.run.Queues, o)
	switch o.Op {
	case protocol.QueueGet:
		s.activity.begins(o.Worker())
	case protocol.QueueDone:
		s.activity.ends(o.Worker())
	case protocol.QueueAddAfter, protocol.QueueRateLimited:
		s.activity.requeues(o.At, o.Delay)
	}
}

// Recovered takes a panic.
func (s *ProbeScript) Recovered(p suite.ProbePanic) { s.run.Panics = append(s.run.Panics, p) }

// Next answers a stop. writes holds the points of the writes that the probe's test has made.
func (s *ProbeScript) Next(stop wire.ProbeStop, writes []string, now time.Duration) wire.ProbeOrder {
	if s.isOver || stop.Test != s.probe.Test {
		return wire.ProbeOrder{}
	}
	if !stop.Continues && len(s.steps) > 0 { // Ginkgo has abandoned the node, and cleans up
		s.run.IsAbandoned = true
		s.giveUp("the test has exceeded its time limit during the probe")
		return wire.ProbeOrder{}
	}
	if !stop.Continues {
		s.arrive(stop, writes)
	}
	for len(s.steps) > 0 && !s.isOver {
		order := s.advance(now)
		if order != (wire.ProbeOrder{}) {
			return order
		}
	}
	if s.isFinal && !s.isOver {
		s.run.IsComplete = true
		s.isOver = true
	}
	if s.isOver { // the test must not go on before the run ends
		return wire.ProbeOrder{Sleep: moment}
	}
	return wire.ProbeOrder{}
}

// arrive chooses the steps of a new stop.
func (s *ProbeScript) arrive(stop wire.ProbeStop, writes []string) {
	s.isFinal = !stop.Fails && (stop.AtEnd || slices.Contains(writes, s.probe.After))
	isPaced := s.probe.IsPaced || s.probe.Action == wire.ProbeSurvey
	if len(writes) > 0 {
		s.after = writes[len(writes)-1]
	}
	switch {
	case s.isFinal, stop.Fails && isPaced:
		s.steps = s.probe.Action.Steps()
	case stop.Fails || len(writes) == 0 || s.stops == maxEarlierStops:
	case s.probe.Action == wire.ProbeSurvey:
		s.stops++
		s.steps = s.probe.Action.Steps()
	case s.probe.IsPaced:
		s.stops++
		s.steps = []wire.ProbeStep{wire.StepPace}
	}
}

// advance begins or continues the first step. It returns the zero order when that step has ended.
func (s *ProbeScript) advance(now time.Duration) wire.ProbeOrder {
	if s.current == nil {
		s.current = &suite.ProbeStepRun{Step: s.steps[0], Start: now, After: s.after}
		s.run.HasBegun = true
		s.activity.restart(now)
		return s.begin()
	}
	if s.pending > 0 {
		return wire.ProbeOrder{Sleep: moment}
	}
	if pause := s.proceed(now); pause > 0 {
		return wire.ProbeOrder{Sleep: pause}
	}
	s.current.End = now
	s.run.Steps = append(s.run.Steps, *s.current)
	s.current = nil
	s.steps = s.steps[1:]
	return wire.ProbeOrder{}
}

// awaiting returns the callback of a change without which the probe cannot go on.
func (s *ProbeScript) awaiting(what string) func(error) {
	s.pending++
	return func(err error) {
		s.pending--
		if err != nil {
			s.giveUp(fmt.Sprintf("%s has failed: %v", what, err))
		}
	}
}

func (s *ProbeScript) giveUp(obstacle string) {
	s.run.Obstacle = obstacle
	s.isOver = true
}
