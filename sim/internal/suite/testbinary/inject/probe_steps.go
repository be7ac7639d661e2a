package inject

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A patience says when a wait for idle controllers ends: once no object has changed for the time quiet, or else at the limit.
type patience struct{ quiet, limit time.Duration }

var (
	pacing     = patience{quiet: 500 * time.Millisecond, limit: 5 * time.Second}
	settling   = patience{quiet: time.Second, limit: 10 * time.Second}
	lingering  = patience{quiet: 3 * time.Second, limit: 15 * time.Second}
	outlasting = patience{quiet: 5 * time.Second, limit: 20 * time.Second}
)

const pollInterval = 50 * time.Millisecond

// A script takes the steps of a probe on the goroutine of the stopped test, as package probing does in the simulation.
type script struct {
	*Injector
	queues       Queues
	target       object
	isCollecting bool
}

func (s *script) run() {
	defer s.announce(wire.RealProbeEvent{IsOver: true})
	for _, step := range s.settings.Probe.Action.Steps() {
		s.announce(wire.RealProbeEvent{Begins: step})
		err := s.take(step)
		if err != nil {
			s.tellOfProbe(wire.RealEvent{Obstacle: fmt.Sprintf("the step %q has failed: %v", step, err)})
			return
		}
	}
	for _, o := range s.ledger.where(object.isTerminating) {
		s.announce(wire.RealProbeEvent{Terminating: o.describe()})
	}
}

func (s *script) announce(e wire.RealProbeEvent) { s.tellOfProbe(wire.RealEvent{Probe: &e}) }

func (s *script) take(step wire.ProbeStep) error {
	switch step {
	case wire.StepSettle:
		s.wait(settling)
	case wire.StepLinger:
		s.wait(lingering)
	case wire.StepEnqueue, wire.StepEnqueueAgain:
		s.queues.EnqueueAll()
	case wire.StepCollect:
		s.isCollecting = true
	case wire.StepDelete:
		return s.deleteTarget()
	case wire.StepAwaitDeletion:
		return s.awaitDeletion()
	case wire.StepRecreate:
		return s.recreateTarget()
	case wire.StepDeleteRest:
		return s.deleteRest()
	case wire.StepOutlast:
		if len(s.ledger.where(object.isTerminating)) > 0 {
			s.wait(outlasting)
		}
	}
	return nil
}

func (s *script) wait(p patience) {
	for began := time.Now(); time.Since(began) < p.limit; {
		time.Sleep(pollInterval)
		if s.isCollecting {
			s.ledger.collect()
		}
		quiet := min(time.Since(began), s.ledger.sinceLastChange())
		if quiet >= p.quiet && !s.queues.IsReconciling() {
			return
		}
	}
}

// pace implements wire.StepPace.
func (s *script) pace() {
	s.wait(pacing)
	if left := time.Until(s.queues.RequeuesEnd()); left > 0 {
		time.Sleep(left + pacing.quiet)
	}
}

func (s *script) deleteTarget() error {
	wanted := s.settings.Probe.Target
	target, isFound := s.ledger.chooseTarget(wanted)
	if !isFound {
		return fmt.Errorf("expected a %s at the stop of the test, found none", wanted.Kind)
	}
	s.target = target
	return s.ledger.remove(target)
}

func (s *script) awaitDeletion() error {
	for began := time.Now(); !s.ledger.latest(s.target).isGone; {
		if time.Since(began) > lingering.limit {
			return fmt.Errorf("expected %s %s to be gone after %v, found it terminating", s.target.kind, s.target.name, lingering.limit)
		}
		time.Sleep(pollInterval)
	}
	return nil
}

// recreateTarget creates the target as its creator did. The namesake also gets the last status, unless a controller writes it.
func (s *script) recreateTarget() error {
	old := s.ledger.latest(s.target)
	answer, err := old.do(http.MethodPost, old.collection, old.first.content())
	if err != nil {
		return err
	}
	s.ledger.add(old.address, wire.ProbeProcess, answer, true)
	if old.controllerOwnsStatus || bytes.Equal(old.first.Status, old.last.Status) {
		return nil
	}
	return s.ledger.write(old, http.MethodPatch, "status", map[string]any{"status": old.last.Status})
}

func (s *script) deleteRest() error {
	for _, o := range slices.Backward(s.ledger.all()) {
		if o.creator != wire.ActorTest || !s.ledger.latest(o).mayBeDeleted() {
			continue
		}
		err := s.ledger.remove(o)
		if err != nil {
			return err
		}
		s.wait(pacing)
	}
	return nil
}
