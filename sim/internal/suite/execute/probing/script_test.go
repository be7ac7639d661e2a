package probing

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

type revision map[string]any

func (revision) Ref() engine.Ref           { return engine.Ref{} }
func (revision) Version() uint64           { return 1 }
func (r revision) Content() map[string]any { return r }

// A stage is a cluster without controllers, together with the test that a script stops.
type stage struct {
	script  *ProbeScript
	now     time.Duration
	log     []string
	refusal error
}

func newStage(p wire.PlannedProbe, kinds ...string) *stage {
	s := &stage{}
	p.Test = "TestSite"
	s.script = NewScript(p, s)
	for _, kind := range kinds {
		s.write(engine.Change{Type: engine.Added, Ref: engine.Ref{Kind: kind}, After: contentOf(kind)})
	}
	return s
}

func contentOf(kind string) revision { return revision{"metadata": map[string]any{"uid": kind}} }

func (s *stage) write(c engine.Change) {
	s.script.Wrote(suite.RecordedWrite{Change: c, At: s.now, Actor: wire.ActorTest})
}

func (s *stage) StartCollectors(done func(error)) {
	s.log = append(s.log, "collect")
	done(nil)
}

func (s *stage) MarkEnqueue() { s.log = append(s.log, "enqueue") }

func (s *stage) Delete(_ int, ref engine.Ref, done func(error)) {
	s.log = append(s.log, "delete "+ref.Kind)
	if s.refusal == nil {
		s.write(engine.Change{Type: engine.Deleted, Ref: ref, Before: contentOf(ref.Kind)})
	}
	done(s.refusal)
}

func (s *stage) Create(_ int, ref engine.Ref, _ map[string]any, _ any, done func(error)) {
	s.log = append(s.log, "create "+ref.Kind)
	done(nil)
}

// stop carries out the orders of one stop, and returns how long the test has waited.
func (s *stage) stop(stop wire.ProbeStop, writes ...string) time.Duration {
	start := s.now
	stop.Test = "TestSite"
	for !s.script.IsOver() {
		order := s.script.Next(stop, writes, s.now)
		if order == (wire.ProbeOrder{}) {
			break
		}
		s.now += order.Sleep
		stop.Continues = true
	}
	return s.now - start
}

func TestEachActionChangesTheClusterInItsOrder(t *testing.T) {
	for action, want := range map[wire.ProbeAction]string{
		wire.ProbeEnqueue:  "enqueue, enqueue",
		wire.ProbeDelete:   "collect, enqueue, enqueue, delete Secret, enqueue, enqueue, delete Site, delete ConfigMap, enqueue, enqueue",
		wire.ProbeRecreate: "enqueue, enqueue, delete Secret, enqueue, create Secret, collect, enqueue, enqueue",
	} {
		s := newStage(wire.PlannedProbe{Action: action, Target: wire.ProbeTarget{Kind: "Secret", Number: 1}}, "Namespace", "ConfigMap", "Secret", "Site")
		s.stop(wire.ProbeStop{AtEnd: true})
		if got := strings.Join(s.log, ", "); got != want || !s.script.Run().IsComplete {
			t.Errorf("%s: want a complete probe with %q, got %q and %+v", action, want, got, s.script.Run())
		}
	}
}

func TestOnlyAPacedTestWaitsBeforeItsStop(t *testing.T) {
	for _, isPaced := range []bool{false, true} {
		s := newStage(wire.PlannedProbe{Action: wire.ProbeEnqueue, After: "second", IsPaced: isPaced})
		waited := s.stop(wire.ProbeStop{}, "first")
		if (waited >= settling.quiet) != isPaced || s.log != nil {
			t.Errorf("paced %v: the test has waited %v before its stop, with %q", isPaced, waited, s.log)
		}
		s.stop(wire.ProbeStop{}, "first", "second")
		if !s.script.Run().IsComplete {
			t.Errorf("paced %v: want a complete probe after the second write, got %+v", isPaced, s.script.Run())
		}
	}
}

func TestAPacedTestWaitsForAShortRequeue(t *testing.T) {
	for delay, isAwaited := range map[time.Duration]bool{5 * time.Second: true, time.Minute: false} {
		s := newStage(wire.PlannedProbe{Action: wire.ProbeEnqueue, After: "second", IsPaced: true})
		s.script.Queued(suite.QueueOperation{Op: protocol.QueueAddAfter, Delay: delay})
		waited := s.stop(wire.ProbeStop{}, "first")
		if (waited > delay) != isAwaited {
			t.Errorf("the test has waited %v beside a requeue after %v", waited, delay)
		}
	}
}

func TestAProbeGivesUpWithoutItsDeletion(t *testing.T) {
	for kind, want := range map[string]string{"Pod": "the test has no Pod", "Site": "a webhook denies it"} {
		s := newStage(wire.PlannedProbe{Action: wire.ProbeDelete, Target: wire.ProbeTarget{Kind: kind, Number: 1}}, "Site")
		s.refusal = errors.New("a webhook denies it")
		s.stop(wire.ProbeStop{AtEnd: true})
		run := s.script.Run()
		hasGoneOn := slices.ContainsFunc(run.Steps, func(step suite.ProbeStepRun) bool { return step.Step == wire.StepLinger })
		if run.IsComplete || hasGoneOn || !strings.Contains(run.Obstacle, want) {
			t.Errorf("%s: want the obstacle %q, got %+v", kind, want, run)
		}
	}
}

func TestAWaitEndsAlthoughAControllerNeverRests(t *testing.T) {
	a := activity{running: map[string]bool{}}
	now := time.Duration(0)
	for a.pause(outlasting, now) > 0 {
		a.begins("sites web/shop")
		a.ends("sites web/shop")
		now += 50 * time.Millisecond
	}
	if a.reconciles != maxFutile+1 {
		t.Errorf("want the wait to end after %d futile reconciles, got %d", maxFutile+1, a.reconciles)
	}
}
