package confirm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A probeTrial makes and judges the real runs for the finding of a probe.
type probeTrial struct {
	*Options
	run      func() (*realrun.RealResult, error)
	expected realSymptom
	// lacks is the result of lacksOf.
	lacks []string
}

// probeRuns is how many chances a symptom gets to show.
const probeRuns = 3

// confirmProbe fills in the outcome for the finding of a probe. After an error, that has the evidence so far.
func (o *Options) confirmProbe(ctx context.Context, s *suite.BuiltSuite, race *races.Race, outcome *Confirmation) error {
	schedule := race.Schedule
	faults, err := realrun.FaultsOf(schedule)
	if err != nil {
		return untriableError{err}
	}
	plan := schedule.Plan()
	simulated, err := o.simulate(ctx, s, schedule.Seed, plan)
	if err != nil {
		return err
	}
	violation := symptom.ViolationIn(s, simulated, race)
	if violation == nil {
		why := probes.WhyNotProbed(simulated, plan.Until)
		if why != probes.Probed {
			return untriableError{fmt.Errorf("the simulated run does not finish the probe, because %s: search again", cmp.Or(simulated.Probe.Obstacle, string(why)))}
		}
		outcome.Verdict = NotConfirmed
		outcome.Evidence = []string{"the simulated run passes, as it does after a fix, so a real run has no symptom to look for"}
		return nil
	}
	o.notifyf(topicSimulated, "%s: %s", violation.Rule, violation.Title)
	c := realrun.RealCase{
		Suite: s, Assets: string(o.Assets), Seed: schedule.Seed, Tests: plan.Tests, Faults: faults, Kinds: realrun.KindsOf(simulated), Probe: plan.Probe,
	}
	t := &probeTrial{Options: o, expected: symptomOf(violation, simulated), lacks: lacksOf(s, schedule)}
	t.run = func() (*realrun.RealResult, error) { return realrun.Run(ctx, c) }
	return t.decide(outcome)
}

func (t *probeTrial) decide(o *Confirmation) error {
	isComplete := false // some run has taken all steps
	var last *realrun.RealResult
	defer func() { o.Evidence = slices.Concat(o.Evidence, fakesOf(last), t.lacks) }()
	for i := range probeRuns {
		name := fmt.Sprintf("run %d, with the probe", i+1)
		t.notifyf(topicReal, "%s", name)
		r, err := t.run()
		if err != nil {
			return err
		}
		last = r
		o.Steps = stepsOf(r)
		if r.State != wire.Passed && r.State != wire.Failed {
			return untriableError{errors.New(describeAbsence(r))}
		}
		if seen := t.expected.findIn(r); seen != "" {
			o.Verdict = Confirmed
			o.Evidence = append(o.Evidence, name+": "+seen+", as in the finding")
			return nil
		}
		why := whyIncomplete(r)
		if why == "" {
			isComplete = true
			why = t.expected.describeAbsence(r)
		}
		o.Evidence = append(o.Evidence, name+": "+why)
	}
	switch {
	case !isComplete:
		return untriableError{errors.New("no real run took all steps of the probe")}
	case len(t.lacks) > 0:
		return untriableError{errors.New("the symptom did not show, but the real runs lack a part of the finding")}
	}
	o.Verdict = NotConfirmed
	return nil
}

// whyIncomplete returns "" if the probe of a run has taken all its steps.
func whyIncomplete(r *realrun.RealResult) string {
	if r.Failure != nil {
		return "the test " + failsAt(r.Failure) + " before the probe ends\n  " + excerpt(r.Failure.Message)
	}
	for _, report := range r.Reports {
		if report.Obstacle != "" {
			return report.Obstacle
		}
		if report.Probe != nil && report.Probe.IsOver {
			return ""
		}
	}
	return "the test ends before the probe does"
}

// fakesOf says what the probe of a run has done in place of Kubernetes. r may be nil.
func fakesOf(r *realrun.RealResult) []string {
	if r == nil || len(startsOf(r, wire.StepCollect)) == 0 {
		return nil
	}
	return []string{"envtest has no garbage collector and no protection of volumes: the probe itself deletes the objects whose owners are all gone, " +
		"and removes the protection finalizers of deleted claims and volumes"}
}

// describeProbeEvent returns a line of a timeline.
func describeProbeEvent(e *wire.RealProbeEvent) string {
	switch {
	case e.Change != nil:
		return "    " + describeChange(e.Change)
	case e.Terminating != nil:
		return fmt.Sprintf("probe: %s %s is still terminating", e.Terminating.Kind, e.Terminating.Name)
	case e.IsOver:
		return "probe: end"
	}
	return "probe: " + string(e.Begins)
}

func describeChange(c *wire.RealObject) string {
	return fmt.Sprintf("the %s %s %s %s", c.Actor, c.Effect, c.Kind, c.Name)
}
