package confirm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A realSymptom is what a real run must show of a violation. The simulation has applied the filters of the rule already.
type realSymptom struct {
	rule probes.ProbeRule
	// kind is that of the violation's object, whose name may be random.
	kind string
	// enqueues counts the steps wire.StepEnqueue until the violation.
	enqueues int
	// line is where the controller panics, and crashes reports that the panic ends the binary.
	line    wire.StackLine
	crashes bool
}

// shortestQuiet is for how long a controller must have left a kind alone before an enqueue. Otherwise its write may not be
// due to that enqueue.
const shortestQuiet = time.Second

func symptomOf(v *probes.RuleViolation, simulated *suite.SuiteResult) realSymptom {
	s := realSymptom{rule: v.Rule, kind: v.Object.Kind, line: v.Lines[0], crashes: len(simulated.EndedBy) > 0}
	for _, step := range simulated.Probe.Steps {
		if step.Step == wire.StepEnqueue && step.Start <= v.At {
			s.enqueues++
		}
	}
	return s
}

// findIn describes how a run shows the symptom, or returns "".
func (s realSymptom) findIn(r *realrun.RealResult) string {
	switch s.rule {
	case probes.LostWakeUp, probes.UnwatchedChild:
		return s.findLateWrite(r)
	case probes.StuckDeletion:
		return s.findStuckDeletion(r)
	case probes.NamesakeWrite:
		return s.findNamesakeWrite(r)
	case probes.Panic:
		return s.findPanic(r)
	}
	return ""
}

// describeAbsence is for a run whose probe has taken all its steps.
func (s realSymptom) describeAbsence(r *realrun.RealResult) string {
	first := slices.IndexFunc(r.Reports, func(e wire.RealEvent) bool { return e.Probe != nil })
	took := r.Reports[len(r.Reports)-1].At - r.Reports[first].At
	return fmt.Sprintf("no %s shows in the %v of the probe's steps", s.rule, rounded(took))
}

func (s realSymptom) findLateWrite(r *realrun.RealResult) string {
	enqueues := startsOf(r, wire.StepEnqueue)
	if s.enqueues == 0 || s.enqueues > len(enqueues) {
		return ""
	}
	enqueue := enqueues[s.enqueues-1]
	quiet := s.quietAtEnd(r.Reports[:enqueue+1])
	if quiet < shortestQuiet {
		return ""
	}
	for _, e := range r.Reports[enqueue:] {
		if begins(e, wire.StepEnqueueAgain) {
			break
		}
		c := s.changeIn(e)
		if c != nil && (s.rule == probes.LostWakeUp || c.Effect == wire.Creates) {
			return fmt.Sprintf("%s only when the probe enqueues every key, after a wait of %v", describeChange(c), rounded(quiet))
		}
	}
	return ""
}

// quietAtEnd returns for how long the probe has waited by the last of some reports, without a controller's write to the kind.
func (s realSymptom) quietAtEnd(reports []wire.RealEvent) time.Duration {
	var since time.Duration
	for _, e := range reports {
		if begins(e, wire.StepSettle) || begins(e, wire.StepLinger) || s.changeIn(e) != nil {
			since = e.At
		}
	}
	return reports[len(reports)-1].At - since
}

func (s realSymptom) findStuckDeletion(r *realrun.RealResult) string {
	// As in the rule, the finalizers of Kubernetes do not count.
	isOfController := func(name string) bool {
		return strings.ContainsAny(name, "./") && !strings.HasPrefix(name, "kubernetes.io/")
	}
	var lastDeletion time.Duration
	for _, e := range r.Reports {
		if begins(e, wire.StepLinger) { // the last such step follows all deletions of the probe
			lastDeletion = e.At
		}
		if e.Probe == nil || e.Probe.Terminating == nil {
			continue
		}
		o := e.Probe.Terminating
		if o.Kind == s.kind && slices.ContainsFunc(o.Finalizers, isOfController) {
			return fmt.Sprintf("%s %s is still terminating with the finalizer %s, after a wait of %v",
				o.Kind, o.Name, strings.Join(o.Finalizers, " and "), rounded(e.At-lastDeletion))
		}
	}
	return ""
}

func (s realSymptom) findNamesakeWrite(r *realrun.RealResult) string {
	for _, e := range reportsSince(r, wire.StepRecreate) {
		c := s.changeIn(e)
		if c != nil && c.Effect == wire.Changes && c.IsOfPredecessor {
			return "after the recreation, " + describeChange(c) + ", which still belongs to the deleted object"
		}
	}
	return ""
}

func (s realSymptom) findPanic(r *realrun.RealResult) string {
	reports := reportsSince(r, wire.StepDelete)
	for _, e := range reports {
		if e.Panic != nil && e.Panic.Place.String() == s.line.String() {
			return "after the deletion, the controller panics at " + s.line.String()
		}
	}
	if len(reports) > 0 && s.crashes && r.Crashed { // only a library that handles a panic reports its place
		return "after the deletion, the test binary crashes"
	}
	return ""
}

// changeIn returns nil unless an event is a controller's write to an object of the kind.
func (s realSymptom) changeIn(e wire.RealEvent) *wire.RealObject {
	if e.Probe == nil || e.Probe.Change == nil {
		return nil
	}
	c := e.Probe.Change
	if c.Actor != wire.ActorController || c.Kind != s.kind {
		return nil
	}
	return c
}

func begins(e wire.RealEvent, step wire.ProbeStep) bool {
	return e.Probe != nil && e.Probe.Begins == step
}

// startsOf returns the indexes of the reports with which a step begins.
func startsOf(r *realrun.RealResult, step wire.ProbeStep) (indexes []int) {
	for i, e := range r.Reports {
		if begins(e, step) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// reportsSince returns the reports from the first start of a step on, or nil.
func reportsSince(r *realrun.RealResult, step wire.ProbeStep) []wire.RealEvent {
	starts := startsOf(r, step)
	if len(starts) == 0 {
		return nil
	}
	return r.Reports[starts[0]:]
}

func rounded(d time.Duration) time.Duration { return d.Round(100 * time.Millisecond) }
