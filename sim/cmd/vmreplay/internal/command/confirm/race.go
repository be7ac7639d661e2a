package confirm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// WhyNotRace says why no real run can confirm or refute a finding, or returns "".
func WhyNotRace(race *races.Race) string {
	switch {
	case race.Advice != "":
		return "this is advice, and a real run shows only whether a test fails: add an assertion that objects to it, and search again"
	case race.IsOutsideTests:
		return "the suite fails outside its tests, and a real run shows only whether a test fails: move the check into a test, and search again"
	case race.Failure.DataRace != nil:
		return "the finding is a report of Go's race detector, which needs no real servers: to see it without the simulation, repeat the test with go test -race -count=100"
	}
	return kinds.WhyOnlySimulated(race.Schedule)
}

// Race runs the finding of a suite on real envtest, after WhyNotRace has accepted it. The error is about the input or the
// machine, not about the finding.
func Race(ctx context.Context, o *Options, s *suite.BuiltSuite, race *races.Race) (*Confirmation, error) {
	klog.SetLogger(logr.Discard()) // the libraries of the simulated API server log
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, untriableError{fmt.Errorf("the real runs did not end within %v: give a longer --for", o.Limit)})
	defer cancel()
	var outcome Confirmation
	decide := o.confirmFailure
	if race.Schedule.Probe != nil {
		decide = o.confirmProbe
	}
	err := decide(ctx, s, race, &outcome)
	if err := outcome.endWith(err); err != nil {
		return nil, err
	}
	if outcome.Steps != nil {
		version, _ := exec.CommandContext(ctx, filepath.Join(string(o.Assets), "kube-apiserver"), "--version").Output() // then it is left out
		outcome.Server = strings.TrimSpace(strings.TrimPrefix(string(version), "Kubernetes"))
	}
	return &outcome, nil
}

// confirmFailure fills in the outcome for a finding in which a test fails.
func (o *Options) confirmFailure(ctx context.Context, s *suite.BuiltSuite, race *races.Race, outcome *Confirmation) error {
	t, err := o.newTrial(ctx, s, race)
	if err != nil {
		return err
	}
	return t.decide(outcome)
}

// endWith turns an error that says why a finding cannot be tried into that verdict. It returns any other error.
func (o *Confirmation) endWith(err error) error {
	if _, is := errors.AsType[untriableError](err); !is && !errors.Is(err, realrun.ErrNoNamespaces) {
		return err
	}
	o.Verdict, o.Evidence = Untried, slices.Insert(o.Evidence, 0, err.Error())
	return nil
}

// newTrial learns from the simulation what the real runs need.
func (o *Options) newTrial(ctx context.Context, s *suite.BuiltSuite, race *races.Race) (*trial, error) {
	schedule, name := race.Schedule, race.Schedule.Last().Name
	faults, err := realrun.FaultsOf(schedule)
	if err != nil {
		return nil, untriableError{err}
	}
	simulated, err := o.simulate(ctx, s, schedule.Seed, schedule.Plan())
	if err != nil {
		return nil, err
	}
	if f := simulated.Test(name).Failure; f != nil && f.IsHang() {
		return nil, untriableError{fmt.Errorf("the test hangs at %s, and a real run cannot tell that from a long wait: give the wait a time limit", f.Place)}
	}
	plan := schedule.Plan()
	plan.Faults = nil
	reference, err := o.simulate(ctx, s, schedule.Seed, plan)
	if err != nil {
		return nil, err
	}
	c := realrun.RealCase{Suite: s, Assets: string(o.Assets), Seed: schedule.Seed, Tests: plan.Tests, Kinds: realrun.KindsOf(simulated, reference)}
	for _, test := range reference.Tests {
		if test.Name == name {
			c.Namesakes++
		}
	}
	t := &trial{Options: o, expected: race.Failure, faults: faults, waits: reference.Test(name).Waits, lacks: lacksOf(s, schedule)}
	if !slices.ContainsFunc(reference.Tests, func(test *suite.TestRun) bool { return test.Trace != nil }) {
		t.lacks = append(t.lacks, "the tests use no API server, and the timing of their goroutines cannot be imposed on a real run")
	}
	t.run = func(faults []wire.Fault) (*realrun.RealResult, error) {
		c.Faults = faults
		return realrun.Run(ctx, c)
	}
	if f := simulated.Test(name).Failure; f != nil { // an edit may have moved the line since the finding was saved
		t.expected, t.failsInSimulation, t.crashes = *f, true, simulated.Ending != suite.Finished
		o.notifyf(topicSimulated, "%q %s", name, failsAt(f))
	} else {
		o.notifyf(topicSimulated, "%q passes, but in the finding it %s", name, failsAt(&race.Failure))
	}
	for _, f := range faults {
		if test := simulated.Test(f.Test); test == nil || !slices.ContainsFunc(test.Faults, func(a engine.Fault) bool { return a.Point == f.Point }) {
			o.notifyf(topicSimulated, "the fault at %s no longer applies", f.Point)
		}
	}
	return t, nil
}

// simulate returns a run that has the plan's last test.
func (o *Options) simulate(ctx context.Context, s *suite.BuiltSuite, seed uint64, p *suite.FaultPlan) (*suite.SuiteResult, error) {
	p.KeepsTrace = true
	r, err := execute.Simulate(o.T)(ctx, s.Case(seed, p))
	if err := cmp.Or(context.Cause(ctx), err); err != nil {
		return nil, err
	}
	if !r.HasVerdict() {
		return nil, untriableError{errors.New("the simulated run has no verdict: " + r.Detail)}
	}
	if t := r.Test(p.Until); t == nil || t.State == wire.Skipped {
		return nil, untriableError{fmt.Errorf("expected %s to run %q, found that the test is gone or skipped, or that the set-up fails: see what vmreplay test says", s.Package(), p.Until)}
	}
	return r, nil
}

// usualSeed is the default of vmreplay test. A search keeps it in a schedule unless the failure needs another.
const usualSeed = 1

// lacksOf describes the parts of a finding that no real run has.
func lacksOf(s *suite.BuiltSuite, schedule races.Schedule) (all []string) {
	if schedule.Goroutines != 0 {
		all = append(all, "the finding's order of goroutines cannot be imposed on real envtest")
	}
	if schedule.Seed != usualSeed {
		all = append(all, fmt.Sprintf("the order of maps and the random values of the seed %d cannot be imposed on real envtest", schedule.Seed))
	}
	if len(s.Fakes.Names) > 0 {
		all = append(all, "the finding has fakes, which real envtest lacks: "+strings.Join(s.Fakes.Names, ", "))
	}
	return all
}

// attemptsOf returns the faults of each real run. A saved delay is the shortest that suffices in the simulation, so the
// second run adds enough for slower requests, and the third for one interval of the test's polling.
//
// As in a search, the delays stay small beside the test's time limit: a test that runs out of time would fail at the same
// line without any race.
func attemptsOf(saved []wire.Fault, w wire.Waits) [][]wire.Fault {
	const factor = 3
	var total, count time.Duration
	for _, f := range saved {
		total, count = total+f.Delay+f.LateReply, count+min(f.Delay, 1)+min(f.LateReply, 1)
	}
	outlasting, longest, allowed := planning.RoomForDelays(w)
	all := [][]wire.Fault{saved}
	for _, extra := range []time.Duration{30 * time.Millisecond, outlasting} {
		faults := slices.Clone(saved)
		for i := range faults {
			for _, d := range []*time.Duration{&faults[i].Delay, &faults[i].LateReply} {
				if *d > 0 {
					share := (allowed - total) / count
					*d = max(*d, min(*d*factor+extra, *d+share, longest).Truncate(time.Millisecond))
				}
			}
		}
		all = append(all, faults)
	}
	return all
}
