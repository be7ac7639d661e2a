package conformance

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/scheduler"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// lags are the delays by which one watch of a busy server can trail the others.
var lags = []time.Duration{20 * time.Millisecond, 100 * time.Millisecond}

// findLaggingWatch looks for a watch whose lag gives the simulated run the same outcome as the real
// run, and describes it. It returns "" if there is none. A real server cannot be made to order two
// watches.
func (p *scenarioRun) findLaggingWatch(t *testing.T, theirs outcome) string {
	t.Helper()
	for _, lag := range lags {
		for _, watch := range p.watches() {
			ours := p.outcomeAtRealEnd(p.runWithLag(t, watch, lag), theirs.failed)
			if len(outcomeDifferences(theirs, ours)) == 0 {
				return fmt.Sprintf("%s sees each %s %s late", watch.Process, watch.Kind, lag)
			}
		}
	}
	return ""
}

// outcomeAtRealEnd returns the outcome of a simulated run at the time when the real run is stopped.
//
// The real run ends soon after the last write of the run without faults, and a lag can cause much later writes. For example,
// a pod that is deleted before the scheduler has seen it waits for the next pass of the pod garbage collector. The checks of
// such a run have seen writes that the real checks could not see, so the outcome gets the real failures instead.
func (p *scenarioRun) outcomeAtRealEnd(r *sim.Result, realFailures []string) outcome {
	isLateWrite := func(s engine.Step) bool { return s.At > p.length && len(s.Changes) > 0 }
	late := slices.IndexFunc(r.Trace.Steps, isLateWrite)
	if late < 0 {
		return outcomeOf(r)
	}
	return outcomeAfter(r.Trace.Given, r.Trace.Steps[:late], realFailures)
}

// runWithLag makes the simulated run with one lagging watch. It copies the scenario, which other runs share.
func (p *scenarioRun) runWithLag(t *testing.T, watch scenario.InformerClock, lag time.Duration) *sim.Result {
	t.Helper()
	late, spec := *p.scenario, *p.scenario.Scenario
	watch.Lag = &lag
	spec.Informers, late.Scenario = []scenario.InformerClock{watch}, &spec
	return sim.Run(t, &late, p.variant, sim.Options{Seed: 1})
}

// watches returns the watches that delivered an event in the simulated run.
func (p *scenarioRun) watches() []scenario.InformerClock {
	var all []scenario.InformerClock
	for i := range p.simulated.Trace.Steps {
		point := p.simulated.Trace.Steps[i].Point
		watch := scenario.InformerClock{Process: point.Process, Kind: point.Kind}
		if point.Verb == engine.VerbDeliver && !slices.Contains(all, watch) {
			all = append(all, watch)
		}
	}
	return all
}

// compareLive runs the scenario on a real server and returns its differences from the simulation.
// If a lagging watch explains them, it returns that watch too, and repeats the run. The second run
// must equal the simulated run without faults, so that a systematic difference is never excused as
// a race.
func (p *scenarioRun) compareLive(t *testing.T, live func() (outcome, error)) (found []difference, lagging string) {
	t.Helper()
	theirs, err := live()
	if err == nil && len(outcomeDifferences(theirs, outcomeOf(p.simulated))) > 0 {
		if lagging = p.findLaggingWatch(t, theirs); lagging != "" {
			theirs, err = live()
		}
	}
	if err != nil {
		return []difference{{path: "the run", real: err.Error(), simulated: "ended"}}, lagging
	}
	return outcomeDifferences(theirs, outcomeOf(p.simulated)), lagging
}

// TestCompareLive checks that a real run may differ only by a lagging watch, and only once.
func TestCompareLive(t *testing.T) {
	p := namedRun(t, "kube-ovn/restart-in-target-ready/none")
	simulated := outcomeOf(p.simulated)
	raced := outcomeOf(p.runWithLag(t, scenario.InformerClock{Process: "kube-ovn-controller", Kind: "Pod"}, 50*time.Millisecond))
	unknown := raced
	unknown.failed = []string{"options-hold"}
	for _, c := range []struct {
		name            string
		runs            []outcome
		agrees, lagging bool
	}{
		{"as simulated", []outcome{simulated}, true, false},
		{"a race, and then as simulated", []outcome{raced, simulated}, true, true},
		{"a race twice", []outcome{raced, raced}, false, true},
		{"a difference that no lagging watch explains", []outcome{unknown}, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			made := 0
			found, lagging := p.compareLive(t, func() (outcome, error) { made++; return c.runs[made-1], nil })
			if made != len(c.runs) || (len(found) == 0) != c.agrees || (lagging != "") != c.lagging {
				t.Errorf("want %+v, found %d runs, %d differences and %q", c.name, made, len(found), lagging)
			}
			if len(p.scenario.Informers) > 0 {
				t.Errorf("want the scenario unchanged for the next real run, found %v in it", p.scenario.Informers)
			}
		})
	}
}

func TestALagExplainsARealRunThatEndsBeforeItsLastWrites(t *testing.T) {
	const pod = "Pod default/virt-launcher-vm-#2"
	p := namedRun(t, "kube-ovn/target-pod-deleted-in-scheduling/wake")
	raced := p.runWithLag(t, scenario.InformerClock{Process: scheduler.ProcessName, Kind: "Pod"}, 100*time.Millisecond)
	stopped := p.outcomeAtRealEnd(raced, []string{"migration-ends"})
	if phases := stopped.phases[pod]; !slices.Equal(phases, []string{"Pending"}) {
		t.Fatalf("want the unbound pod to be still pending when the real run ends, found the phases %v", phases)
	}
	if p.findLaggingWatch(t, stopped) == "" {
		t.Error("want a lagging watch to explain the stopped run, found none")
	}
	delete(stopped.objects, pod)
	if found := p.findLaggingWatch(t, stopped); found != "" {
		t.Errorf("want no explanation for a pending pod that does not exist, found that %s", found)
	}
}
